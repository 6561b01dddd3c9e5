package definitions

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/golden"
)

func capabilitiesOf(t *testing.T, version string) broker.Capabilities {
	t.Helper()
	v, err := broker.ParseVersion(version)
	if err != nil {
		t.Fatal(err)
	}
	c, err := broker.CapabilitiesOf(v)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func read(t *testing.T, text string) Document {
	t.Helper()
	d, err := Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func export(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "export-3.10.json"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// What becomes of an old export on each line, with what is said of it.
func TestMap(t *testing.T) {
	for _, version := range []string{"3.10", "3.13", "4.0", "4.3"} {
		t.Run(version, func(t *testing.T) {
			mapped, findings := Map(read(t, export(t)), capabilitiesOf(t, version))
			text, err := mapped.JSON()
			if err != nil {
				t.Fatal(err)
			}
			var out bytes.Buffer
			for _, finding := range findings {
				fmt.Fprintln(&out, finding)
			}
			out.WriteString("\n")
			if err := json.Indent(&out, text, "", " "); err != nil {
				t.Fatal(err)
			}
			golden.Equal(t, filepath.Join("testdata", "mapped-"+version+".txt"), out.Bytes())
		})
	}
}

func TestMapPolicies(t *testing.T) {
	for _, c := range []struct{ name, version, policy, says string }{
		{"known", "4.3", `{"definition":{"max-length":5}}`, ""},
		{"later target", "3.10", `{"definition":{"max-length":5},"apply-to":"quorum_queues"}`, "cannot apply a policy to quorum_queues only"},
		{"later key alone", "3.10", `{"definition":{"target-group-size":5}}`, "is skipped: it contains only target-group-size, which RabbitMQ 3.10 does not support"},
		{"later key", "3.10", `{"definition":{"target-group-size":5,"max-length":1}}`, "is created without target-group-size"},
		{"no delivery limit where there is none anyway", "3.10", `{"definition":{"delivery-limit":-1,"max-length":1}}`, "is created without delivery-limit"},
		{"no delivery limit", "4.3", `{"definition":{"delivery-limit":-1}}`, ""},
		{"a value that no broker takes", "4.3", `{"definition":{"max-length":"5"}}`, `is skipped: "max-length" must be a whole number`},
		{"empty", "4.3", `{"definition":{}}`, "is skipped"},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := `{"policies":[` + strings.Replace(c.policy, "{", `{"vhost":"/","name":"p","pattern":".*",`, 1) + `]}`
			_, findings := Map(read(t, text), capabilitiesOf(t, c.version))
			if got := fmt.Sprint(findings); c.says == "" && len(findings) > 0 || !strings.Contains(got, c.says) {
				t.Errorf("said %q, want %q", got, c.says)
			}
		})
	}
}

// What is written is read as the same, and a broker that has it lacks nothing.
func TestJSONAndBack(t *testing.T) {
	d := read(t, export(t))
	text, err := d.JSON()
	if err != nil {
		t.Fatal(err)
	}
	again := read(t, string(text))
	if d.Len() != again.Len() || d.Len() != 24 {
		t.Errorf("%d objects became %d", d.Len(), again.Len())
	}
	if diff := Compare(d, again); diff.Put.Len()+len(diff.Fixed) > 0 {
		t.Errorf("differs: %v %v", diff.Why, diff.Fixed)
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write(text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if unpacked := read(t, packed.String()); unpacked.Len() != d.Len() {
		t.Errorf("%d objects in the packed document", unpacked.Len())
	}
}

func TestParseRefuses(t *testing.T) {
	const secret = "hunter2"
	for _, c := range []struct{ name, text, says string }{
		{"nothing", "", "it is empty"},
		{"half", `{"users":[{"name":"a","password":"hunter2"`, "it ends too early"},
		{"no JSON", `{"users": hunter2}`, "invalid JSON at line 1, column 11"},
		{"a list", `[]`, "is not one JSON object"},
		{"another kind", `{"users":[{"name":{"x":"hunter2"}}]}`, "users.0.name has the wrong type at line 1, column 19"},
		{"two documents", `{}{}`, "unexpected data after"},
		{"of one vhost", `{"queues":[{"name":"a"}],"exchanges":[{"name":"x"}]}`, "2 objects have no vhost"},
		{"without a name", `{"queues":[{"vhost":"/","name":"a"},{"vhost":"/"}]}`, "queue number 2 has no name"},
		{"a table of another kind", "\n" + `{"queues":[{"arguments":"hunter2"}]}`, "queues.0.arguments has the wrong type at line 2"},
		{"tags of another kind", `{"users":[{"tags":{"x":"hunter2"}}]}`, "users.0.tags has the wrong type at line 1"},
		{"a failed login", `{"error":"not_authorized","reason":"hunter2"}`, "the broker rejected the login"},
		{"another error", `{"error":"hunter2","reason":"hunter2"}`, "an error response of the management API"},
		{"broken package", "\x1f\x8bhunter2", "cannot be unpacked"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := Parse([]byte(c.text))
			if err == nil || !strings.Contains(err.Error(), c.says) || strings.Contains(err.Error(), secret) {
				t.Errorf("got %v, want %q", err, c.says)
			}
		})
	}
}

func TestCompare(t *testing.T) {
	const have = `{
		"users":[{"name":"u","password_hash":"MTIzNLi9r8hJ9Ks8pifT9fQF2PSo8JbIxIKCwcy9Pj6Agln7","tags":["a","b"],"limits":{"max-channels":5}}],
		"vhosts":[{"name":"/","default_queue_type":"classic"}],
		"permissions":[{"user":"u","vhost":"/","configure":".*","write":".*","read":".*"}],
		"policies":[{"vhost":"/","name":"p","pattern":"^a","definition":{"max-length":5},"priority":0,"apply-to":"all"}],
		"parameters":[{"vhost":"/","component":"shovel","name":"s","value":{"src-uri":"amqp://a:secret@b"}}],
		"queues":[{"vhost":"/","name":"q","durable":true,"arguments":{"x-queue-type":"classic","x-max-length":5}}],
		"exchanges":[{"vhost":"/","name":"x","type":"direct","durable":true}],
		"bindings":[{"vhost":"/","source":"x","destination":"q","destination_type":"queue","routing_key":"k"}]}`
	for _, c := range []struct{ name, want, put, fixed string }{
		{"all of it", have, "", ""},
		{"less of it", `{"vhosts":[{"name":"/"}]}`, "", ""},
		{"the password itself", `{"users":[{"name":"u","password":"hunter2","tags":"b,a"}]}`, "", ""},
		{"another password", `{"users":[{"name":"u","password":"hunter3","tags":"b"}]}`, `user "u" differs in password, tags`, ""},
		{"another hash", `{"users":[{"name":"u","password_hash":"AAAA","tags":"b,a"}]}`, `user "u" differs in password`, ""},
		{"another user", `{"users":[{"name":"v","tags":""}]}`, `user "v" is missing`, ""},
		{"limits of the user", `{"users":[{"name":"u","password":"hunter2","tags":"b,a","limits":{"max-channels":6}}]}`, `user "u" differs in limits`, ""},
		{"fewer permissions", `{"permissions":[{"user":"u","vhost":"/","configure":"","write":".*","read":".*"}]}`, `permissions of user "u" in vhost "/" are others`, ""},
		{"another definition", `{"policies":[{"vhost":"/","name":"p","pattern":"^a","definition":{"max-length":6}}]}`, `policy "p" in vhost "/" differs in definition`, ""},
		{"another value", `{"parameters":[{"vhost":"/","component":"shovel","name":"s","value":{"src-uri":"amqp://a:other@b"}}]}`, `parameter "shovel/s" in vhost "/" has another value`, ""},
		{"a queue of no type", `{"queues":[{"vhost":"/","name":"q","arguments":{"x-max-length":5.0}}]}`, "", ""},
		{"a queue of another type", `{"queues":[{"vhost":"/","name":"q","arguments":{"x-queue-type":"quorum","x-max-length":5}}]}`, "", `queue "q" in vhost "/" exists with type classic instead of quorum`},
		{"other arguments", `{"queues":[{"vhost":"/","name":"q","arguments":{"x-expires":5}}]}`, "", `queue "q" in vhost "/" exists with other arguments: x-expires, x-max-length`},
		{"another exchange", `{"exchanges":[{"vhost":"/","name":"x","type":"topic"}]}`, "", `exchange "x" in vhost "/" exists with type direct instead of topic`},
		{"another binding", `{"bindings":[{"vhost":"/","source":"x","destination":"q","destination_type":"queue","routing_key":"k","arguments":{"a":1}}]}`,
			`binding of queue "q" to exchange "x" by "k" with {"a":1} in vhost "/" is missing`, ""},
		{"twice the same", `{"users":[{"name":"v","tags":""},{"name":"v","tags":""}]}`, `user "v" is missing`, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			diff := Compare(read(t, c.want), read(t, have))
			if got := sayings(diff.Why); got != c.put {
				t.Errorf("to put: %q, want %q", got, c.put)
			}
			if got := sayings(diff.Fixed); got != c.fixed {
				t.Errorf("fixed: %q, want %q", got, c.fixed)
			}
			var why []Object
			for _, f := range diff.Why {
				why = append(why, f.Object)
			}
			if !slices.Equal(diff.Put.Objects(), why) {
				t.Errorf("Put has %v and Why %v", diff.Put.Objects(), why)
			}
		})
	}
}

func sayings(findings []Finding) string {
	var out []string
	for _, f := range findings {
		out = append(out, f.String())
	}
	return strings.Join(out, "; ")
}

func TestBatchesAreInTheOrderOfTheBroker(t *testing.T) {
	d := read(t, export(t))
	var sizes []int
	var objects []Object
	for _, batch := range d.Batches(3) {
		sizes = append(sizes, batch.Len())
		objects = append(objects, batch.Objects()...)
		if batch.Version != "3.10.8" {
			t.Errorf("version %q", batch.Version)
		}
	}
	if want := []int{2, 2, 1, 1, 2, 1, 3, 1, 1, 3, 2, 3, 2}; !slices.Equal(sizes, want) || !slices.Equal(objects, d.Objects()) {
		t.Errorf("batches of %v, want %v: %v", sizes, want, objects)
	}
}

func TestWithout(t *testing.T) {
	d, left := read(t, export(t)).Without(func(o Object) string {
		if o.Kind == KindUser && o.Name == "ops" {
			return "is the administrator"
		}
		return ""
	})
	if len(d.Users) != 1 || sayings(left) != `user "ops" is the administrator` {
		t.Errorf("%+v, said %v", d.Users, left)
	}
}
