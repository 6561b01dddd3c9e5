package advise

import "slices"

// vhostDown needs a rule of its own, because the broker does not list the queues of a vhost that failed to start.
func vhostDown(c *check) {
	var subjects []Subject
	for _, n := range c.nodes {
		for _, vhost := range c.After.StoppedVHosts[n.Name] {
			if slices.Contains(c.Before.StoppedVHosts[n.Name], vhost) {
				subjects = append(subjects, n.subject(0, "vhost %q is stopped", vhost))
			}
		}
	}

	c.report(Finding{
		Severity: Critical, Title: "Vhosts are stopped", Subjects: subjects,
		Evidence: "In both readings, running nodes had stopped vhosts. The other rules may not have seen the queues of these vhosts.",
		Effect:   "Applications can connect to the vhosts on these nodes, and use their queues.",
		Remedy: Remedy{Text: "Correct the error in the log of each node, such as a full disk, and run rabbitmqctl restart_vhost -p VHOST " +
			"on that node. Do not delete the vhost or its files."},
	})
}
