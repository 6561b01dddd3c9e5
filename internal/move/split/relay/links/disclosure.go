package links

import (
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
)

// reportDisclosure names each cluster once that runs a link, and cannot get another password for it. The link itself keeps running.
func (r *Result) reportDisclosure(o observation, out *effects.List) {
	runner, peer := o.subject.Ends()
	cause := o.vhost.Site(runner).Discloses
	if cause == "" || runner == peer || r.disclosing[runner] {
		return
	}
	r.disclosing[runner] = true

	if o.Shovel.Remote.Generation != link.Generation {
		out.Problem("the passwords of links may have leaked, and cannot be replaced: %s", cause)
		return
	}
	out.Warn("no link can be added or restarted: %s", cause)
}
