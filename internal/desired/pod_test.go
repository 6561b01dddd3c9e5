package desired

import (
	"testing"
)

func TestPodsHaveNoServiceLinks(t *testing.T) {
	if links := set(t, build(t, "minimal")).Spec.Template.Spec.EnableServiceLinks; links == nil || *links {
		t.Error("a Service named node would set NODE_PORT, and RabbitMQ would not boot")
	}
}
