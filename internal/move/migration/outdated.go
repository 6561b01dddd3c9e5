package migration

import "github.com/warren-mq/warren/internal/move/link"

// replaceOutdated creates some of the outdated shovels again, out of those of some queues that need nothing else.
func (p *pass) replaceOutdated(queues []string) {
	replacing := 0
	for _, heard := range p.out.Heard {
		if heard.health.Replacing() {
			replacing++
		}
	}

	left := link.Replaceable(len(queues), replacing)
	for _, queue := range queues {
		shovel := p.in.Shovels[p.shovelOf(queue)]
		why := link.Outdated(shovel.Remote, p.in.Trust.Proven)
		if why == "" || left == 0 {
			continue
		}
		left--

		heard := p.out.Heard[queue]
		heard.health.Replaced(p.in.Now)
		p.out.Heard[queue] = heard
		p.out.Shovels = append(p.out.Shovels, ShovelOrder{Verb: PutShovel, Name: p.shovelOf(queue), Queue: queue,
			Mirrored: p.mirrored(queue), Most: shovel.Most, Why: "its shovel is replaced, because " + why})
	}
}
