package broker

import (
	"fmt"
	"io"

	"github.com/warren-mq/warren/internal/base/textfile"
)

// JSONLimits bound a JSON document from an untrusted source. A limit on bytes alone does not bound memory: the three bytes of "{},"
// decode into a struct of hundreds.
type JSONLimits struct {
	Bytes int64
	// Elements of all lists together. The document may have twice as many objects, and eight times as many values.
	Elements int
}

// MaxElements is the limit for an answer of a broker, and for definitions. 100,000 queues with a binding each fit.
const MaxElements = 250_000

// ErrTooLarge marks a document that exceeds its limits.
var ErrTooLarge = textfile.ErrTooLarge

// Check reads a document in constant memory, stops at the first limit that it exceeds, and returns its length. It checks no syntax.
func (l JSONLimits) Check(r io.Reader) (length int64, err error) {
	return io.Copy(io.Discard, l.Reader(r))
}

// Reader passes a document on, and fails with ErrTooLarge once it exceeds a limit.
func (l JSONLimits) Reader(r io.Reader) io.Reader { return &limitedJSON{source: r, limits: l} }

type limitedJSON struct {
	source io.Reader
	limits JSONLimits
	length int64
	shape  jsonShape
}

func (r *limitedJSON) Read(into []byte) (int, error) {
	n, err := r.source.Read(into)
	r.length += int64(n)
	r.shape.scan(into[:n])

	switch l, shape := r.limits, &r.shape; {
	case r.length > l.Bytes:
		return 0, fmt.Errorf("%w: longer than %d MiB", ErrTooLarge, l.Bytes>>20)
	case shape.elements > l.Elements:
		return 0, fmt.Errorf("%w: more than %d list elements", ErrTooLarge, l.Elements)
	case shape.objects > 2*l.Elements:
		return 0, fmt.Errorf("%w: more than %d objects", ErrTooLarge, 2*l.Elements)
	case shape.elements+shape.members > 8*l.Elements:
		return 0, fmt.Errorf("%w: more than %d values", ErrTooLarge, 8*l.Elements)
	}
	return n, err
}

// jsonShape counts the parts of a JSON document.
type jsonShape struct {
	elements, objects, members int
	// open are the brackets that are not closed yet; the counts bound their number.
	open              []byte
	inString, escaped bool
	// expectsElement: the next token begins an element of a list, unless it closes the list.
	expectsElement bool
}

func (s *jsonShape) scan(text []byte) {
	for _, c := range text {
		switch {
		case s.escaped:
			s.escaped = false
		case s.inString:
			s.escaped, s.inString = c == '\\', c != '"'
		case c > ' ':
			s.token(c)
		}
	}
}

func (s *jsonShape) token(c byte) {
	if s.expectsElement && c != ']' {
		s.elements++
	}
	s.expectsElement = false
	switch c {
	case '"':
		s.inString = true
	case '{':
		s.objects++
		s.open = append(s.open, c)
	case '[':
		s.open, s.expectsElement = append(s.open, c), true
	case '}', ']':
		s.open = s.open[:max(0, len(s.open)-1)]
	case ':':
		s.members++
	case ',':
		s.expectsElement = len(s.open) > 0 && s.open[len(s.open)-1] == '['
	}
}
