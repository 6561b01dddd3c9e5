package page

import (
	"fmt"
	"io"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/printable"
)

// adoption writes the report that is read before an adoption is approved.
func adoption(out io.Writer, report *v1alpha1.AdoptionStatus) {
	if report == nil {
		return
	}
	list := func(heading string, lines []string) {
		if len(lines) > 0 {
			fmt.Fprintf(out, "\n%s\n", heading)
		}
		for _, line := range lines {
			fmt.Fprintf(out, "- %s\n", printable.Line(line))
		}
	}
	list("ADOPTION: FOUND", report.Found)
	list("ADOPTION: CHANGES", report.Changes)
	list("ADOPTION: BLOCKERS", report.Blockers)
}
