package definitions

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"strings"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// fields are those of one JSON object.
type fields map[string]json.RawMessage

// unknownFields are the fields that Warren does not know, by the identity of their object.
type unknownFields map[string]fields

// keyMetadata is the only nested object that Warren reads field by field.
const keyMetadata = "metadata"

// ParseForImport is Parse for a document that goes to a broker. It also keeps the fields that Warren does not know, because a later
// release of RabbitMQ may.
func ParseForImport(raw []byte) (Document, error) {
	d, err := Parse(raw)
	if err != nil {
		return Document{}, err
	}
	text, err := textfile.Decode(raw, broker.JSONLimits{Bytes: most, Elements: broker.MaxElements})
	if err != nil {
		return Document{}, err
	}

	d.unknown = unknownFields{}
	_, err = editObjects(text, func(identity string, object fields, known reflect.Type) {
		maps.DeleteFunc(object, func(name string, _ json.RawMessage) bool { return hasField(known, name) })
		if len(object) > 0 {
			d.unknown[identity] = object
		}
	})
	return d, err
}

func (u unknownFields) addTo(text []byte) ([]byte, error) {
	if len(u) == 0 {
		return text, nil
	}

	return editObjects(text, func(identity string, object fields, _ reflect.Type) { maps.Copy(object, u[identity]) })
}

// editObjects calls edit for each object of an export, and for its metadata, with the type that Warren reads it into.
func editObjects(text []byte, edit func(identity string, object fields, known reflect.Type)) ([]byte, error) {
	var export fields
	if err := json.Unmarshal(text, &export); err != nil {
		return nil, err
	}

	for section := range reflect.TypeFor[wire]().Fields() {
		name := jsonName(section)
		var objects []fields
		if section.Type.Kind() != reflect.Slice || json.Unmarshal(export[name], &objects) != nil {
			continue
		}

		for _, object := range objects {
			identity := identityOf(name, object)
			var metadata fields
			hasMetadata := json.Unmarshal(object[keyMetadata], &metadata) == nil && metadata != nil
			if hasMetadata {
				edit(identity+keyMetadata, metadata, reflect.TypeFor[wireMetadata]())
				object[keyMetadata] = mustMarshal(metadata)
			}
			edit(identity, object, section.Type.Elem())
		}
		export[name] = mustMarshal(objects)
	}
	return json.Marshal(export)
}

// mustMarshal encodes fields that were decoded before.
func mustMarshal[T fields | []fields](value T) json.RawMessage {
	text, _ := json.Marshal(value)
	return text
}

func identityOf(section string, object fields) string {
	identity := []string{section}
	for _, name := range []string{"vhost", "name", "user", "exchange", "component", "source", "destination", "destination_type", "routing_key"} {
		var value string
		_ = json.Unmarshal(object[name], &value) // most objects lack the field
		identity = append(identity, value)
	}
	return fmt.Sprintf("%q", identity)
}

func hasField(known reflect.Type, name string) bool {
	for field := range known.Fields() {
		if jsonName(field) == name {
			return true
		}
	}
	return false
}

func jsonName(field reflect.StructField) string {
	name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
	return name
}
