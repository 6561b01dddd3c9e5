package observe

import (
	"context"
	"strings"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// smallDocument is the length up to which uncompressed definitions are parsed without waiting.
const smallDocument = 64 << 10

// largeParse admits one large document at a time: two at the limits of package definitions exceed the operator's default memory
// limit. It is held for computation only, never across a request, so a slow broker delays no other.
var largeParse = make(chan struct{}, 1)

func isLarge[Text string | []byte](text Text) bool {
	const gzipMagic = "\x1f\x8b"
	return len(text) > smallDocument || strings.HasPrefix(string(text[:min(len(text), len(gzipMagic))]), gzipMagic)
}

// inTurn runs parse, after any other large parse if this one is large.
func inTurn[T any](ctx context.Context, large bool, parse func() (T, error)) (none T, err error) {
	if large {
		select {
		case largeParse <- struct{}{}:
			defer func() { <-largeParse }()
		case <-ctx.Done():
			return none, ctx.Err()
		}
	}
	return parse()
}

// ParseExport parses the definitions that a broker exported.
func ParseExport(ctx context.Context, text []byte) (definitions.Document, error) {
	return inTurn(ctx, isLarge(text), func() (definitions.Document, error) { return definitions.Parse(text) })
}

// OrderExport is definitions.Ordered, in its turn.
func OrderExport(ctx context.Context, text []byte, hidden []broker.Exchange) ([]byte, error) {
	return inTurn(ctx, isLarge(text), func() ([]byte, error) { return definitions.Ordered(text, hidden) })
}

// ParseDefinitions parses what definitionsFrom names. It returns the context's error if that ends while it waits for its turn.
func ParseDefinitions(ctx context.Context, source desired.Source) (definitions.Document, error) {
	large := false
	for _, text := range source.Data {
		large = large || isLarge(text)
	}
	return inTurn(ctx, large, source.Definitions)
}
