package sample

import (
	"context"
	"fmt"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// links reads the shovels and the federation links. The parameters show whether any is declared, which matters twice: the status of links
// needs management plugins, and RabbitMQ 3.13 reports no status for a shovel that cannot connect.
func (o *session) links(ctx context.Context, r *advise.Reading) {
	parameters, err := o.API.ParameterNames(ctx)

	if o.cover(advise.Links, true, ""); err != nil {
		o.cover(advise.Links, true, fmt.Sprintf("%v; the list of declared shovels needs the policymaker or administrator tag", err))
	}
	declared := map[string][]broker.ParameterName{}
	for _, p := range parameters {
		declared[p.Component] = append(declared[p.Component], p)
	}
	read := func(kind, component, plugin string, list func(context.Context) ([]broker.LinkStatus, error)) bool {
		links, err := list(ctx)
		if err != nil && len(declared[component]) > 0 {
			o.cover(advise.Links, true, fmt.Sprintf("%v; check that the plugin %s is enabled", err, plugin))
		}
		for _, l := range links {
			r.Links = append(r.Links, advise.Link{LinkStatus: l, Kind: kind})
		}
		return err == nil
	}
	if read("shovel", "shovel", "rabbitmq_shovel_management", o.API.ShovelLinks) {
		r.Links = append(r.Links, unreported(declared["shovel"], r.Links)...)
	}
	read("federation link", "federation-upstream", "rabbitmq_federation_management", o.API.FederationLinks)
}

func unreported(declared []broker.ParameterName, reported []advise.Link) (links []advise.Link) {
	known := map[[2]string]bool{}
	for _, l := range reported {
		known[[2]string{l.VHost, l.Name}] = true
	}
	for _, p := range declared {
		if !known[[2]string{p.VHost, p.Name}] {
			links = append(links, advise.Link{Kind: "shovel", LinkStatus: broker.LinkStatus{VHost: p.VHost, Name: p.Name}})
		}
	}
	return links
}
