package routes_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	warren "github.com/warren-mq/warren/client"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// accepted by the client library.
func accepted(t *testing.T, text string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "routes.json")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	router, err := warren.FromEnv(warren.Environ([]string{"RMQ_ROUTES_FILE=" + path, "RMQ_USERNAME=a", "RMQ_PASSWORD=b"}))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	if err := router.Close(t.Context()); err != nil {
		t.Error(err)
	}
}

// Three classes of one cluster, as applications are told from the first plan to the end. What they asked for once never leaves the file.
func TestCombinedRoutes(t *testing.T) {
	old := routes.Where{Name: "old", Hosts: []string{"old:5672"}, VHost: "/"}
	to := func(name string) routes.Where {
		return routes.Where{Name: name, Hosts: []string{name + ":5672"}, VHost: "/"}
	}
	layout := &routes.Layout{
		Source: old, Targets: map[string]routes.Where{"work": to("work"), "mail": to("mail"), "bulk-load": {Name: "bulk", Hosts: []string{"bulk:5671"}, VHost: "/", TLS: true}},
		Queues: map[string]string{"jobs": "work", "work.b": "work", "letters": "mail"}, Exchanges: map[string]string{"e": "work"}, Stay: map[string]string{"audit": "work"},
	}
	part := func(class, ledger string, queues ...string) string {
		m := &v1alpha1.QueueMigration{}
		m.Spec.WorkloadClass, m.Status.Ledger = class, ledger
		for _, name := range queues {
			m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: name})
		}
		text, err := migration.Helpers{}.Routes(m, old, to(class), []broker.Binding{{Source: "e", Destination: "jobs"}})
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	strict := func(class, ledger string, queues ...string) string {
		m := &v1alpha1.QueueMigration{}
		m.Spec.WorkloadClass, m.Spec.Ordering, m.Status.Ledger = class, v1alpha1.OrderingStrict, ledger
		for _, name := range queues {
			m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: name})
		}
		text, err := migration.Helpers{}.Routes(m, old, to(class), nil)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	was := ""
	for _, c := range []struct {
		name   string
		layout *routes.Layout
		parts  []string
		routes string // phases: classes, queues, exchanges
		hosts  string
	}{
		{"planned", layout, nil, "bulk-load Before, mail Before, work Before; audit Before, jobs Before, letters Before, work.b Before; e Before",
			"BULK_LOAD_HOSTS=old:5672 BULK_LOAD_TLS=false MAIL_HOSTS=old:5672 WORK_HOSTS=old:5672"},
		{"the first begins", nil, []string{part("work", "W.", "jobs", "work.b"), part("mail", "", "letters")},
			"bulk-load Watching, mail Before, work Watching; audit Before, jobs Watching, letters Before, work.b Before; e Watching",
			"BULK_LOAD_HOSTS=bulk:5671 BULK_LOAD_OLD_HOSTS=old:5672 BULK_LOAD_OLD_TLS=false BULK_LOAD_TLS=true MAIL_HOSTS=old:5672 WORK_HOSTS=work:5672 WORK_OLD_HOSTS=old:5672"},
		{"another gave a queue back", nil, []string{part("work", "W.", "jobs", "work.b"), part("mail", "..", "letters", "jobs")},
			"bulk-load Watching, mail Before, work Watching; audit Before, jobs Watching, letters Before, work.b Before; e Watching", ""},
		{"publishers have gone", nil, []string{part("work", "FF", "jobs", "work.b"), part("mail", "", "letters")},
			"bulk-load Watching, mail Before, work Flipped; audit Before, jobs Flipped, letters Before, work.b Flipped; e Flipped", ""},
		{"one is over, and its queues are gone from the plan", &routes.Layout{Source: old, Targets: layout.Targets, Queues: map[string]string{"letters": "mail"}}, []string{part("work", "MM", "jobs", "work.b"), part("mail", "", "letters")},
			"bulk-load Watching, mail Before, work Settled; audit Before, jobs Settled, letters Before, work.b Settled; e Settled",
			"BULK_LOAD_HOSTS=bulk:5671 BULK_LOAD_OLD_HOSTS=old:5672 BULK_LOAD_OLD_TLS=false BULK_LOAD_TLS=true MAIL_HOSTS=old:5672 WORK_HOSTS=work:5672"},
		{"its migration was deleted and made anew", nil, []string{part("work", "..", "jobs", "work.b")},
			"bulk-load Watching, mail Before, work Settled; audit Before, jobs Settled, letters Before, work.b Settled; e Settled", ""},
		{"a late message came", nil, []string{part("work", "FM", "jobs", "work.b")},
			"bulk-load Watching, mail Before, work Flipped; audit Before, jobs Flipped, letters Before, work.b Settled; e Flipped", ""},
		{"the last queue keeps its order", nil, []string{part("work", "MM", "jobs", "work.b"), strict("mail", "H", "letters")},
			"bulk-load Watching, mail Watching, work Settled; audit Before, jobs Settled, letters Handover, work.b Settled; e Settled", ""},
		{"all is over", nil, []string{part("work", "MM", "jobs", "work.b"), part("mail", "M", "letters")},
			"bulk-load Settled, mail Settled, work Settled; audit Before, jobs Settled, letters Settled, work.b Settled; e Settled",
			"BULK_LOAD_HOSTS=bulk:5671 BULK_LOAD_TLS=true MAIL_HOSTS=mail:5672 WORK_HOSTS=work:5672"},
	} {
		t.Run(c.name, func(t *testing.T) {
			text, err := routes.Combined(was, c.layout, c.parts)
			if err != nil {
				t.Fatal(err)
			}
			was = text
			accepted(t, text)
			if got := phasesOf(t, text); got != c.routes {
				t.Errorf("applications are told\n%s, want\n%s", got, c.routes)
			}
			if got := hostsOf(t, text); c.hosts != "" && got != c.hosts {
				t.Errorf("variables are\n%s, want\n%s", got, c.hosts)
			}
		})
	}
}

// phasesOf the classes, queues and exchanges of a file.
func phasesOf(t *testing.T, text string) string {
	t.Helper()
	f, err := routes.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	var classes []string
	for _, name := range slices.Sorted(maps.Keys(f.Classes)) {
		classes = append(classes, name+" "+f.Classes[name].Phase)
	}
	phases := func(all map[string]routes.Route) string {
		var out []string
		for _, name := range slices.Sorted(maps.Keys(all)) {
			out = append(out, name+" "+all[name].Phase)
		}
		return strings.Join(out, ", ")
	}
	return strings.Join(classes, ", ") + "; " + phases(f.Queues) + "; " + phases(f.Exchanges)
}

// hostsOf the classes of files, as variables without what all begin with.
func hostsOf(t *testing.T, files ...string) string {
	t.Helper()
	variables, err := routes.Variables(files)
	if err != nil {
		t.Fatal(err)
	}
	var hosts []string
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		hosts = append(hosts, strings.TrimPrefix(fmt.Sprintf("%s=%s", name, variables[name]), "RMQ_"))
	}
	return strings.Join(hosts, " ")
}

// undone is the file of a vhost, of a split that has no other.
func undone(was, part string) (string, error) {
	files := map[string][]byte{migration.KeyRoutes: []byte(was)}
	err := routes.Undone(files, migration.KeyRoutes, part)
	return string(files[migration.KeyRoutes]), err
}

// A class goes back after a split, in two migrations, while the others stay where they are, also an exchange that has a namesake on its cluster. Then the cluster is split once more. Nobody is ever sent to where a queue is not.
func TestRoutesOfASplitThatIsUndone(t *testing.T) {
	at := func(name string) routes.Where {
		return routes.Where{Name: name, Hosts: []string{name + ":5672"}, VHost: "/"}
	}
	layout := &routes.Layout{
		Source: at("old"), Targets: map[string]routes.Where{"work": at("work"), "mail": at("mail"), "rest": at("rest")},
		Queues: map[string]string{"jobs": "work", "tasks": "work", "letters": "mail"}, Exchanges: map[string]string{"e": "work", "post": "mail"}, Stay: map[string]string{"audit": "work"},
	}
	part := func(class string, from, to routes.Where, ledger string, queues ...string) string {
		m := &v1alpha1.QueueMigration{}
		m.Spec.WorkloadClass, m.Status.Ledger = class, ledger
		for _, name := range queues {
			m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: name})
		}
		text, err := migration.Helpers{}.Routes(m, from, to, []broker.Binding{{Source: "e", Destination: "jobs"},
			{Source: "post", Destination: "jobs"}})
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	back := func(ledger, queue string) func(string) (string, error) {
		return func(was string) (string, error) {
			return undone(was, part("work", at("work"), at("old"), ledger, queue))
		}
	}
	was := ""
	for _, c := range []struct {
		name          string
		next          func(was string) (string, error)
		routes, hosts string
	}{
		{"all have moved but one", func(was string) (string, error) {
			return routes.Combined(was, layout, []string{part("work", at("old"), at("work"), "MW", "jobs", "tasks"), part("mail", at("old"), at("mail"), "M", "letters")})
		}, "mail Settled, rest Watching, work Watching; audit Before, jobs Settled, letters Settled, tasks Watching; e Settled, post Settled", ""},
		{"the first may go back", back(".", "jobs"), "mail Settled, rest Watching, work Watching; audit Settled, jobs Before, letters Settled, tasks Flipped; e Before, post Settled",
			"MAIL_HOSTS=mail:5672 REST_HOSTS=rest:5672 REST_OLD_HOSTS=old:5672 WORK_HOSTS=old:5672 WORK_OLD_HOSTS=work:5672"},
		{"and goes", back("F", "jobs"), "mail Settled, rest Flipped, work Flipped; audit Settled, jobs Flipped, letters Settled, tasks Flipped; e Flipped, post Settled", ""},
		{"both are back", func(was string) (string, error) {
			was, err := back("M", "jobs")(was)
			if err != nil {
				return "", err
			}
			return back("M", "tasks")(was)
		}, "mail Settled, rest Settled, work Settled; audit Settled, jobs Settled, letters Settled, tasks Settled; e Settled, post Settled", "MAIL_HOSTS=mail:5672 REST_HOSTS=rest:5672 WORK_HOSTS=old:5672"},
		{"another split", func(was string) (string, error) { return routes.Combined(was, layout, nil) },
			"mail Settled, rest Settled, work Before; audit Before, jobs Before, letters Settled, tasks Before; e Before, post Settled", "MAIL_HOSTS=mail:5672 REST_HOSTS=rest:5672 WORK_HOSTS=old:5672"},
	} {
		t.Run(c.name, func(t *testing.T) {
			text, err := c.next(was)
			if err != nil {
				t.Fatal(err)
			}
			was = text
			accepted(t, text)
			if got := phasesOf(t, text); got != c.routes {
				t.Errorf("applications are told\n%s, want\n%s", got, c.routes)
			}
			if got := hostsOf(t, text); c.hosts != "" && got != c.hosts {
				t.Errorf("variables are\n%s, want\n%s", got, c.hosts)
			}
		})
	}
}

// Two classes with an exchange in common went in one migration, one of them has queues in two vhosts, a third has never begun, and a fourth has none.
func TestWhatGoesBackTogether(t *testing.T) {
	in := func(name, vhost string) routes.Where {
		return routes.Where{Name: name, Hosts: []string{name + ":5672"}, VHost: vhost}
	}
	layout := func(vhost string, queues map[string]string) *routes.Layout {
		return &routes.Layout{Source: in("old", vhost), Targets: map[string]routes.Where{"a": in("new", vhost), "b": in("new", vhost), "late": in("new", vhost), "rest": in("new", vhost)}, Queues: queues, Exchanges: map[string]string{"e": "a"}}
	}
	part := func(class string, from, to routes.Where, ledger string, queues ...string) string {
		m := &v1alpha1.QueueMigration{}
		m.Spec.WorkloadClass, m.Status.Ledger = class, ledger
		var bindings []broker.Binding
		for _, name := range queues {
			m.Spec.Queues, bindings = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: name}), append(bindings, broker.Binding{Source: "e", Destination: name})
		}
		text, err := migration.Helpers{}.Routes(m, from, to, bindings)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	files := map[string][]byte{}
	for key, c := range map[string]struct {
		layout *routes.Layout
		part   string
	}{
		"one": {layout("one", map[string]string{"a.1": "a", "b.1": "b", "late.1": "late"}), part("a", in("old", "one"), in("new", "one"), "MM", "a.1", "b.1")},
		"two": {layout("two", map[string]string{"b.2": "b"}), part("b", in("old", "two"), in("new", "two"), "M", "b.2")},
	} {
		text, err := routes.Combined("", c.layout, []string{c.part})
		if err != nil {
			t.Fatal(err)
		}
		files[key] = []byte(text)
	}
	for _, c := range []struct{ name, key, part, refused, one, two, hosts string }{
		{name: "by another name of the new cluster", key: "one", part: part("a", in("outside", "one"), in("old", "one"), "..", "a.1", "b.1"),
			refused: "name the clusters of class a new and old, but this migration would move it from outside to old",
			one:     "a Settled, b Settled, late Before, rest Watching; a.1 Settled, b.1 Settled, late.1 Before; e Settled", two: "a Settled, b Settled, late Settled, rest Settled; b.2 Settled; e Settled", hosts: "A_HOSTS=new:5672 B_HOSTS=new:5672 LATE_HOSTS=old:5672 REST_HOSTS=new:5672 REST_OLD_HOSTS=old:5672"},
		{name: "before any begins", key: "one", part: part("a", in("new", "one"), in("old", "one"), "..", "a.1", "b.1"),
			one: "a Before, b Before, late Settled, rest Watching; a.1 Before, b.1 Before, late.1 Settled; e Before", two: "a Before, b Before, late Before, rest Before; b.2 Before; e Before", hosts: "A_HOSTS=new:5672 B_HOSTS=new:5672 LATE_HOSTS=old:5672 REST_HOSTS=old:5672 REST_OLD_HOSTS=new:5672"},
		{name: "one vhost is back", key: "one", part: part("a", in("new", "one"), in("old", "one"), "MM", "a.1", "b.1"),
			one: "a Settled, b Settled, late Settled, rest Settled; a.1 Settled, b.1 Settled, late.1 Settled; e Settled", two: "a Before, b Before, late Before, rest Before; b.2 Before; e Before",
			hosts: "A_HOSTS=old:5672 B_HOSTS=old:5672 B_OLD_HOSTS=new:5672 LATE_HOSTS=old:5672 REST_HOSTS=old:5672 REST_OLD_HOSTS=new:5672"},
		{name: "both are", key: "two", part: part("b", in("new", "two"), in("old", "two"), "M", "b.2"),
			one: "a Settled, b Settled, late Settled, rest Settled; a.1 Settled, b.1 Settled, late.1 Settled; e Settled", two: "a Settled, b Settled, late Settled, rest Settled; b.2 Settled; e Settled", hosts: "A_HOSTS=old:5672 B_HOSTS=old:5672 LATE_HOSTS=old:5672 REST_HOSTS=old:5672"},
	} {
		t.Run(c.name, func(t *testing.T) {
			err := routes.Undone(files, c.key, c.part)
			if (err != nil) != (c.refused != "") || err != nil && !strings.Contains(err.Error(), c.refused) {
				t.Errorf("the error is %v, want %q", err, c.refused)
			}
			for key, want := range map[string]string{"one": c.one, "two": c.two} {
				accepted(t, string(files[key]))
				if got := phasesOf(t, string(files[key])); got != want {
					t.Errorf("applications in vhost %s are told\n%s, want\n%s", key, got, want)
				}
			}
			if got := hostsOf(t, string(files["one"]), string(files["two"])); got != c.hosts {
				t.Errorf("variables are\n%s, want\n%s", got, c.hosts)
			}
		})
	}
}
