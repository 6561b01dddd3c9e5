package definitions

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestParseReadsWhatToolsSave(t *testing.T) {
	const export = `{"queues":[{"vhost":"/","name":"q"}]}`
	utf16 := "\xff\xfe" + strings.Join(strings.Split(export, ""), "\x00") + "\x00"
	for _, text := range []string{"\ufeff" + export, utf16, string(gzipped(t, utf16))} {
		if d, err := Parse([]byte(text)); err != nil || len(d.Queues) != 1 {
			t.Errorf("%q: %+v, %v", text, d, err)
		}
	}
}

func TestParseDeclaresTheVHostThatAnExportNames(t *testing.T) {
	d := read(t, `{"original_vhost_name":"shop","metadata":{"default_queue_type":"quorum"},"queues":[{"name":"q"}],"exchanges":[{"name":"x"}],
		"bindings":[{"source":"x","destination":"q"}],"policies":[{"name":"p"}],"parameters":[{"name":"s","component":"shovel"}]}`)
	if len(d.VHosts) != 1 || d.VHosts[0].Name != "shop" || d.VHosts[0].DefaultQueueType != broker.Quorum || d.Len() != 6 {
		t.Fatalf("got %+v", d)
	}
	for _, o := range d.Objects() {
		if o.Kind != KindVHost && o.VHost != "shop" {
			t.Errorf("%s is not in vhost shop", o)
		}
	}
}

func TestParseFileChoosesTheVHost(t *testing.T) {
	for _, c := range []struct {
		text, given, want, fault string
		assumed                  bool
	}{
		{text: `{"queues":[{"name":"q"}]}`, want: "/", assumed: true},
		{text: `{"queues":[{"name":"q"}]}`, given: "a", want: "a"},
		{text: `{"original_vhost_name":"b","metadata":[],"queues":[{"name":"q"}]}`, want: "b"},
		{text: `{"original_vhost_name":"b","queues":[{"name":"q"}]}`, given: "a", want: "a"},
		{text: `{"policies":[{"name":"p","vhost":"c"}],"queues":[{"name":"q"}]}`, want: "c"},
		{text: `{"queues":[{"name":"q","vhost":"c"}]}`},
		{text: `{"queues":[{"name":"q","vhost":"c"}]}`, given: "a", fault: "specifies the vhost of each object"},
		{text: `{"vhosts":[{"name":"a"},{"name":"b"}],"queues":[{"name":"q"}]}`, fault: "have no vhost"},
		{text: `{"rabbitmq_version":"4.2.5","cluster_name":"an overview"}`, fault: "it has no list of queues"},
		{text: `null`, fault: "it has no list of queues"},
	} {
		f, err := ParseFile([]byte(c.text), c.given)
		if (err != nil) != (c.fault != "") || (err != nil && !strings.Contains(err.Error(), c.fault)) {
			t.Errorf("%s: got %v, want %q", c.text, err, c.fault)
		}
		if f.VHost != c.want || f.VHostAssumed != c.assumed || (c.want != "" && f.Queues[0].VHost != c.want) {
			t.Errorf("%s: got %+v", c.text, f)
		}
	}
}
