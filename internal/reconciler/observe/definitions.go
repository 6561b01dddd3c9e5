package observe

import (
	"context"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// export is all that a broker has, and how long it took to say so.
type export struct {
	document definitions.Document
	took     time.Duration
}

const (
	// exportShare bounds the time that a broker spends on exports: a twentieth.
	exportShare = 20
	// oldestExport is how many polls an export may be old for that.
	oldestExport = 3
)

// Definitions are all that the broker of c has, asked for in one read: in this pass if fresh, or at most a poll ago, or longer where
// the broker needs long for it. want says which vhosts matter where that is not all of it.
func (r Reader) Definitions(ctx context.Context, c *v1alpha1.WorkloadCluster, api broker.Client, want definitions.Document, fresh bool) (definitions.Document, error) {
	s := r.Snapshots
	shared := cellOf(s, s.exports, string(c.UID))
	notOlderThan := s.now()
	if !fresh {
		notOlderThan = notOlderThan.Add(-min(oldestExport*s.poll, max(s.poll, exportShare*shared.last().took)))
	}
	answer, _, err := shared.Get(ctx, s, notOlderThan, anything[export], func(ctx context.Context) (export, error) {
		begun := s.now()
		text, err := api.Definitions(ctx)
		if err != nil {
			return export{}, err
		}
		document, err := ParseExport(ctx, text)
		if err != nil {
			err = &broker.Error{Kind: broker.Unavailable, Op: "read the definitions", Reason: err.Error(), Err: err}
		} else {
			err = withInternal(ctx, api, want, &document)
		}
		return export{document: document, took: s.now().Sub(begun)}, err
	})
	return answer.document, err
}

// withInternal adds the internal exchanges, which 4.2.9 and 4.3.3 began to leave out of their export, of the vhosts where some are wanted.
func withInternal(ctx context.Context, api broker.Client, want definitions.Document, have *definitions.Document) error {
	asked := map[string]bool{}
	for _, e := range want.Exchanges {
		if !e.Internal || asked[e.VHost] {
			continue
		}
		asked[e.VHost] = true
		exchanges, err := api.Exchanges(ctx, e.VHost)
		if err != nil && !broker.IsNotFound(err) {
			return err
		}
		for _, there := range exchanges {
			if there.Internal {
				have.Exchanges = append(have.Exchanges, there) // it may be there twice, and once is enough
			}
		}
	}
	return nil
}
