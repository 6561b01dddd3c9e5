package management

import (
	"net/url"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
)

// path is the path of a call below /api: the words of the API and the names of objects.
type path struct {
	words []segment
}

type segment struct {
	text string
	name bool // an object's name: anything a user chose
}

// at begins a path with words of the API itself.
func at(words ...string) path {
	return path{}.and(words...)
}

// named adds the name of an object.
func (p path) named(names ...string) path {
	out := path{words: append([]segment(nil), p.words...)}
	for _, name := range names {
		out.words = append(out.words, segment{text: name, name: true})
	}
	return out
}

// and goes on with words of the API.
func (p path) and(words ...string) path {
	out := path{words: append([]segment(nil), p.words...)}
	for _, word := range words {
		out.words = append(out.words, segment{text: word})
	}
	return out
}

// onto puts the path below base. Every segment is escaped once, and the escaped form is what goes over the wire.
func (p path) onto(base *url.URL, query url.Values) *url.URL {
	decoded, escaped := "/api", "/api"
	for _, word := range p.words {
		decoded += "/" + word.text
		escaped += "/" + url.PathEscape(word.text)
	}
	return &url.URL{Scheme: base.Scheme, Host: base.Host, Path: decoded, RawPath: escaped, RawQuery: query.Encode()}
}

// unaddressable says why the API cannot address the path, or "".
func (p path) unaddressable() string {
	for _, word := range p.words {
		if why := broker.Unaddressable(word.text); word.name && why != "" {
			return why
		}
	}
	return ""
}

// escapes tells whether a name holds a character that a proxy may wrongly decode on the way.
func (p path) escapes(characters string) bool {
	for _, word := range p.words {
		if word.name && strings.ContainsAny(word.text, characters) {
			return true
		}
	}
	return false
}

func refused(op, reason string) error {
	return &broker.Error{Kind: broker.Invalid, Op: op, Reason: reason}
}
