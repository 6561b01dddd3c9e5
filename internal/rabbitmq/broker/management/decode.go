package management

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A list is decoded row by row as it arrives, so only the fields that Warren uses take memory. It may therefore be listFactor times as
// large as any other response.
const listFactor = 4

// decode is decodeFrom for a text whose length is limited already.
func decode(op string, body []byte, out any) error {
	return decodeFrom(op, bytes.NewReader(body), int64(len(body)), out)
}

// decodeFrom decodes a response of at most limit bytes into out, and keeps numbers as they were written. A response of another shape
// came from something else than the broker, or from another object than the one asked about.
func decodeFrom(op string, body io.Reader, limit int64, out any) error {
	limits := broker.JSONLimits{Bytes: limit, Elements: broker.MaxElements}
	list := reflect.ValueOf(out).Elem()
	isList := list.Kind() == reflect.Slice
	if isList {
		limits = broker.JSONLimits{Bytes: listFactor * limits.Bytes, Elements: listFactor * limits.Elements}
	}

	limited := limits.Reader(body)
	decoder := json.NewDecoder(limited)
	decoder.UseNumber()

	var err error
	if isList {
		err = decodeRows(decoder, list)
	} else {
		err = decoder.Decode(out)
	}
	if err == nil {
		_, err = io.Copy(io.Discard, limited) // a connection is reused only after the end of its response
	}

	switch {
	case err == nil:
		return nil
	case errors.Is(err, broker.ErrTooLarge):
		return &broker.Error{Kind: broker.Unavailable, Op: op, Reason: "the response is " + err.Error(), Err: err}
	}
	return &broker.Error{Kind: broker.Unavailable, Op: op, Reason: "invalid response: " + err.Error(), Err: err}
}

func decodeRows(decoder *json.Decoder, list reflect.Value) error {
	start, err := decoder.Token()
	if err != nil {
		return err
	}
	if start == nil {
		return nil
	}
	if start != json.Delim('[') {
		return errors.New("it is not a list")
	}

	list.Set(reflect.MakeSlice(list.Type(), 0, 0))
	for row := 0; decoder.More(); row++ {
		if row == broker.MaxElements {
			return fmt.Errorf("%w: more than %d list elements", broker.ErrTooLarge, broker.MaxElements)
		}
		list.Grow(1)
		list.SetLen(row + 1)
		if err := decoder.Decode(list.Index(row).Addr().Interface()); err != nil {
			return err
		}
	}

	_, err = decoder.Token()
	return err
}
