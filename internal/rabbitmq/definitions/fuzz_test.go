package definitions

import "testing"

// What parses can be written and parsed again, with as many objects.
func FuzzParse(f *testing.F) {
	const whole = `{"rabbit_version":"4.3.6","users":[{"name":"u","tags":"a, b","limits":[]}],"vhosts":[{"name":"/","metadata":{"tags":[]}}],
"permissions":[{"user":"u","vhost":"/"}],"global_parameters":[{"name":"g","value":1.5}],
"parameters":[{"vhost":"/","component":"operator_policy","name":"o","value":{"pattern":".","priority":1,"definition":{"max-length":1}}}],
"policies":[{"vhost":"/","name":"p","pattern":".","priority":0,"definition":{"ha-mode":"all"}}],
"queues":[{"vhost":"/","name":"q","arguments":{"x-queue-type":"quorum"}}],"exchanges":[{"vhost":"/","name":"e","type":"topic"}],
"bindings":[{"vhost":"/","source":"e","destination":"q","destination_type":"queue"}]}`
	for _, seed := range []string{whole, "{}", `{"queues":[{}]}`, "\x1f\x8b", string(gzipped(f, whole))} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		document, err := Parse(text)
		if err != nil {
			return
		}
		written, err := document.JSON()
		if err != nil {
			t.Fatal(err)
		}
		if again, err := Parse(written); err != nil || again.Len() != document.Len() {
			t.Fatalf("%d objects are written as %s, and parsed as %d: %v", document.Len(), written, again.Len(), err)
		}
	})
}
