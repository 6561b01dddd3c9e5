package management

import (
	"net/url"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// path is the path of a call below /api, in unescaped segments: the words of the API and the names of objects.
type path []string

// at begins a path with words of the API itself.
func at(words ...string) path { return words }

// named adds the name of an object.
func (p path) named(names ...string) path { return slices.Concat(p, names) }

// and goes on with words of the API.
func (p path) and(words ...string) path { return p.named(words...) }

// onto puts the path below base. Every segment is escaped once, and the escaped form is what goes over the wire.
func (p path) onto(base *url.URL, query url.Values) *url.URL {
	decoded, escaped := "/api", "/api"
	for _, word := range p {
		decoded += "/" + word
		escaped += "/" + url.PathEscape(word)
	}
	return &url.URL{Scheme: base.Scheme, Host: base.Host, Path: decoded, RawPath: escaped, RawQuery: query.Encode()}
}

// unaddressable says why the API cannot address the path, or "".
func (p path) unaddressable() string {
	for _, word := range p {
		if why := broker.Unaddressable(word); why != "" {
			return why
		}
	}
	return ""
}

// escapes tells whether a name holds a character that a proxy may wrongly decode on the way.
func (p path) escapes(characters string) bool {
	return strings.ContainsAny(strings.Join(p, ""), characters)
}

func refused(op, reason string) error {
	return &broker.Error{Kind: broker.Invalid, Op: op, Reason: reason}
}
