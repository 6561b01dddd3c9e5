package definitions

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// most is how long a document may be when it is unpacked.
const most = 64 << 20

// The limits of ParseFile. A real export reaches both at about the same size.
const (
	MaxFileBytes    = 256 << 20
	MaxFileElements = 2_000_000
)

// Parse reads a definitions export (GET /api/definitions, rabbitmqctl export_definitions) in any encoding that textfile reads. The export
// of a single vhost must name it, as recent versions do. No error holds anything of a value.
func Parse(text []byte) (Document, error) {
	e, err := decode(text, broker.JSONLimits{Bytes: most, Elements: broker.MaxElements})
	if err != nil {
		return Document{}, err
	}
	e.adopt(e.OriginalVHost)
	return e.checked()
}

// File is a definitions export that a user gave to a command.
type File struct {
	Document
	// VHost is set if the export covers only that vhost. VHostAssumed is true if neither the file nor the user named it.
	VHost        string
	VHostAssumed bool
}

// ParseFile is Parse for a command on the user's own machine, with higher limits. In the export of a single vhost, objects belong to
// vhost if that is not empty, else to the one that the file names, else to "/".
func ParseFile(text []byte, vhost string) (File, error) {
	e, err := decode(text, broker.JSONLimits{Bytes: MaxFileBytes, Elements: MaxFileElements})
	if err != nil {
		return File{}, err
	}
	if e.Queues == nil && e.Exchanges == nil && e.Bindings == nil && e.VHosts == nil && e.Policies == nil && e.Users == nil {
		return File{}, errors.New(notAnExport + "it has no list of queues, exchanges, bindings, vhosts, policies or users")
	}
	var f File
	named, unnamed := e.vhostNames()
	switch {
	case !unnamed && e.OriginalVHost == "":
		if vhost != "" {
			return File{}, errors.New("it specifies the vhost of each object, and a vhost can be given only for a single-vhost export")
		}
	case vhost != "" || e.OriginalVHost != "":
		f.VHost = cmp.Or(vhost, e.OriginalVHost)
	case len(named) == 1:
		f.VHost = named[0]
	case len(named) == 0:
		f.VHost, f.VHostAssumed = "/", true
	}
	e.adopt(f.VHost)
	f.Document, err = e.checked()
	return f, cmp.Or(err, f.checkNumbers())
}

// Gunzip decompresses a JSON document that is within the limits. A rejection allocates next to nothing.
func Gunzip(packed []byte, limits broker.JSONLimits) ([]byte, error) {
	if _, err := gzip.NewReader(bytes.NewReader(packed)); err != nil {
		return nil, err
	}
	return textfile.Decode(packed, limits)
}

// response is what the management API returns when it is asked for definitions.
type response struct {
	wire
	// The export of a single vhost describes it at the top level.
	OriginalVHost string          `json:"original_vhost_name"`
	Metadata      json.RawMessage `json:"metadata"`
	// Error is set instead of all else if the request failed.
	Error json.RawMessage `json:"error"`
}

const notAnExport = "not a definitions export: "

func decode(raw []byte, limits broker.JSONLimits) (*response, error) {
	text, err := textfile.Decode(raw, limits)
	if errors.Is(err, broker.ErrTooLarge) {
		return nil, fmt.Errorf("the definitions are %w", err)
	} else if err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var e response
	if err := decoder.Decode(&e); err != nil {
		return nil, errors.New(notAnExport + describe(text, err))
	}
	end := decoder.InputOffset()
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return nil, errors.New(notAnExport + "unexpected data after the JSON object, at " + textfile.Position(text, end))
	}
	switch string(e.Error) {
	case "":
		return &e, nil
	case `"not_authorized"`, `"not_authorised"`:
		return nil, errors.New(notAnExport + "the broker rejected the login, and this is its error response. " +
			"Check the password and that the user has the administrator tag, then export again")
	}
	return nil, errors.New(notAnExport + "it is an error response of the management API. Check the URL and the vhost, then export again")
}

// describe never passes on the decoder's own text, which may quote a value.
func describe(text []byte, err error) string {
	if located := textfile.JSONError(text, err); !errors.Is(located, err) {
		return located.Error()
	}
	return "a value has the wrong type"
}

func (e *response) checked() (Document, error) {
	if fault := e.fault(); fault != "" {
		return Document{}, errors.New(fault)
	}
	return e.document(), nil
}

// vhostFields yields the vhost field of each object that the export of a single vhost has.
func (e *response) vhostFields() iter.Seq[*string] {
	return func(yield func(*string) bool) {
		_ = each(e.Queues, func(q *wireQueue) bool { return yield(&q.VHost) }) &&
			each(e.Exchanges, func(x *wireExchange) bool { return yield(&x.VHost) }) &&
			each(e.Bindings, func(b *wireBinding) bool { return yield(&b.VHost) }) &&
			each(e.Policies, func(p *wirePolicy) bool { return yield(&p.VHost) }) &&
			each(e.Parameters, func(p *wireParameter) bool { return yield(&p.VHost) })
	}
}

func each[T any](all []T, visit func(*T) bool) bool {
	for i := range all {
		if !visit(&all[i]) {
			return false
		}
	}
	return true
}

// vhostNames returns up to two of the vhosts that the export names, and whether an object names none.
func (e *response) vhostNames() (named []string, unnamed bool) {
	add := func(name string) {
		if len(named) < 2 && !slices.Contains(named, name) {
			named = append(named, name)
		}
	}
	for _, v := range e.VHosts {
		add(v.Name)
	}
	for field := range e.vhostFields() {
		if *field == "" {
			unnamed = true
		} else {
			add(*field)
		}
	}
	return named, unnamed
}

// adopt puts the objects that name no vhost into this one, and declares it. It does nothing if vhost is empty.
func (e *response) adopt(vhost string) {
	if vhost == "" {
		return
	}
	for field := range e.vhostFields() {
		*field = cmp.Or(*field, vhost)
	}
	if !slices.ContainsFunc(e.VHosts, func(v wireVHost) bool { return v.Name == vhost }) {
		declared := wireVHost{Name: vhost}
		_ = json.Unmarshal(e.Metadata, &declared.Metadata) // optional, and [] when it is empty
		e.VHosts = append(e.VHosts, declared)
	}
}
