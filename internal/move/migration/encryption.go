package migration

import (
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// EncryptionSample returns what the clusters show of the connections of a migration's shovels.
func EncryptionSample(in Input) encryption.Sample {
	out := encryption.Sample{Pair: encryption.Pair{Runner: TargetKey, Peer: SourceKey}, Offer: in.TLS}
	if len(in.TLS.Hosts) == 0 {
		return out
	}

	owner := FindHelpers(in).Owner(in.Object)
	for name, shovel := range in.Shovels {
		if _, owned := owner(name); owned {
			out.Declared.Add(shovel.Remote)
		}
	}

	from := rehearsal.Plain(SourceKey, in.SourceName, broker.Classic, in.Source.Capabilities)
	to := rehearsal.Plain(TargetKey, in.TargetName, broker.Classic, in.Target.Capabilities)
	out.Trial = Scratch(in.Object).Trial(from, to, link.Link{VHost: in.Object.Spec.VHost}, false)
	return out
}

// NeedsShovels reports whether queues are moving, or only wait until a shovel could connect.
func NeedsShovels(in Input, d Decision) bool {
	waitsForTrust := in.Trust.Missing != "" && d.Idle == in.Trust.Missing
	return len(d.InFlight) > 0 || waitsForTrust
}
