package broker

import "net/url"

// GenerationOption is the query parameter of an AMQP URI that holds Remote.Generation. RabbitMQ stores it, and otherwise ignores it.
const GenerationOption = "warren"

// Remote is what the URIs of a shovel or a federation upstream show of its connection to another cluster. It has no credentials.
type Remote struct {
	// Connects is false for a shovel that stays within its cluster, and if the broker reports no URI that can be parsed.
	Connects bool
	TLS      bool
	// Generation is the mark that Warren has put on the URIs; "" for none.
	Generation string
}

// RemoteOf reads fields of a runtime parameter, each of which is a URI or a list of them. The first URI with a host counts.
func RemoteOf(fields ...any) Remote {
	for _, field := range fields {
		if list, isList := field.([]any); isList && len(list) > 0 {
			field = list[0]
		}
		text, _ := field.(string)
		uri, err := url.Parse(text)
		if err == nil && uri.Host != "" {
			return Remote{Connects: true, TLS: uri.Scheme == "amqps", Generation: uri.Query().Get(GenerationOption)}
		}
	}
	return Remote{}
}
