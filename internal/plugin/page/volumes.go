package page

import (
	"fmt"
	"io"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/printable"
)

// unreplicated names the queues that have one copy, and those that were lost with a volume.
func unreplicated(out io.Writer, volumes []v1alpha1.NodeVolume) {
	var lines string
	for _, v := range volumes {
		if v.LostQueues != "" {
			lines += fmt.Sprintf("Lost with a previous volume of %s: %s\n", v.Name, printable.Line(v.LostQueues))
		}
		if v.UnreplicatedQueues != "" {
			lines += fmt.Sprintf("Only on the volume of %s: %s\n", v.Name, printable.Line(v.UnreplicatedQueues))
		}
	}
	if lines != "" {
		fmt.Fprint(out, "\n", lines)
	}
}
