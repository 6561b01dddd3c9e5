package management

import (
	"context"
	"fmt"
	"regexp"

	rabbithole "github.com/michaelklishin/rabbit-hole/v2"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// noName is the permission for nothing.
const noName = "^$"

// only is the permission for exactly one name. In the broker's regular expressions, $ would also match before a final line feed.
func only(name string) string { return "^" + regexp.QuoteMeta(name) + `\z` }

// PermitReading implements broker.Fetcher.
func (c *client) PermitReading(ctx context.Context, user, vhost, queue string) error {
	needsConfigure, err := c.passiveNeedsConfigure(ctx)
	if err != nil {
		return err
	}

	permissions := rabbithole.Permissions{Configure: noName, Write: noName, Read: only(queue)}
	// A shovel declares its source queue passively each time it connects, also with src-predeclared.
	if needsConfigure {
		permissions.Configure = only(queue)
	}
	api, result := c.write(ctx, call{op: fmt.Sprintf("permit user %q to read in vhost %q", user, vhost)})
	return result(api.UpdatePermissionsIn(vhost, user, permissions))
}

// PermitPublishing implements broker.Linker. A shovel does not declare the exchange that it publishes to.
func (c *client) PermitPublishing(ctx context.Context, user, vhost, exchange string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("permit user %q to publish in vhost %q", user, vhost)})
	return result(api.UpdatePermissionsIn(vhost, user, rabbithole.Permissions{Configure: noName, Write: only(exchange), Read: noName}))
}

// PermitFederating implements broker.Linker. A link declares a queue and two exchanges on its upstream, named after both its ends.
// It also declares the upstream exchange passively. Where that is refused, it logs an error and continues.
func (c *client) PermitFederating(ctx context.Context, user, vhost, exchange, into string) error {
	own := "^" + regexp.QuoteMeta("federation: "+exchange+" -> ") + ".*:" + regexp.QuoteMeta(into) + `( [AB])?\z`
	api, result := c.write(ctx, call{op: fmt.Sprintf("permit user %q to federate in vhost %q", user, vhost)})
	return result(api.UpdatePermissionsIn(vhost, user, rabbithole.Permissions{Configure: own, Write: own, Read: own + "|" + only(exchange)}))
}

// passiveNeedsConfigure reads the version anew each time: a link is often recreated because an upgrade of its peer has stopped it.
func (c *client) passiveNeedsConfigure(ctx context.Context) (bool, error) {
	overview, err := c.Overview(ctx)
	if err != nil {
		return false, err
	}
	version, err := broker.ParseVersion(overview.RabbitMQVersion)
	if err != nil {
		return false, err
	}

	// A source may run a release series that the table does not have. None of those needs the permission.
	can, unsupported := broker.CapabilitiesOf(version)
	return unsupported == nil && can.PassiveNeedsConfigure, nil
}
