package definitions

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Ordered is an export of a whole broker in one order, so that two of a broker that has not changed are the same bytes: nodes list what they have
// as it comes. hidden are exchanges that the export leaves out. Whatever else a version says stays as it is.
func Ordered(export []byte, hidden []broker.Exchange) ([]byte, error) {
	var sections map[string]json.RawMessage
	if err := json.Unmarshal(export, &sections); err != nil {
		return nil, errors.New(describe(export, err))
	}
	for name, section := range sections {
		var items []json.RawMessage
		if json.Unmarshal(section, &items) != nil {
			continue // the version, and other words about the export
		}
		if name == "exchanges" {
			for _, e := range hidden {
				text, err := json.Marshal(wireExchange{VHost: e.VHost, Name: e.Name, Type: e.Type, Durable: &e.Durable, AutoDelete: e.AutoDelete,
					Internal: e.Internal, Arguments: tableOf(e.Arguments)})
				if err != nil {
					return nil, err
				}
				items = append(items, text)
			}
		}
		for i, item := range items {
			ordered, err := orderedKeys(item)
			if err != nil {
				return nil, err
			}
			items[i] = ordered
		}
		slices.SortFunc(items, func(a, b json.RawMessage) int { return bytes.Compare(a, b) })
		text, err := json.Marshal(slices.CompactFunc(items, func(a, b json.RawMessage) bool { return bytes.Equal(a, b) }))
		if err != nil {
			return nil, err
		}
		sections[name] = text
	}
	return json.Marshal(sections)
}

// orderedKeys is a JSON value with the keys of its objects in order, and its numbers as they are.
func orderedKeys(text json.RawMessage) (json.RawMessage, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var value any
	if err := decoder.Decode(&value); err != nil {
		return nil, errors.New(describe(text, err))
	}
	return json.Marshal(value)
}
