// Package undecodable keeps stored objects that the Go types cannot decode away from informers. A single one would fail every list
// and watch of its Kind, in all namespaces.
package undecodable

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Transport removes undecodable objects of Warren's Kinds from lists and watches. It is for the client of a cache only: to a
// reader that asks the API server directly, an absent object means a deleted one.
type Transport struct {
	Next   http.RoundTripper
	Scheme *runtime.Scheme
	// Report is called for every object: with the decoding error, or with nil if the object decodes or was deleted.
	Report func(object *metav1.PartialObjectMetadata, err error)
}

// RoundTrip implements http.RoundTripper.
func (t Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.Next.RoundTrip(request)
	if err != nil || response.StatusCode != http.StatusOK ||
		!strings.HasPrefix(response.Header.Get("Content-Type"), runtime.ContentTypeJSON) ||
		!strings.Contains(request.URL.Path, "/apis/"+v1alpha1.GroupVersion.String()+"/") {
		return response, err
	}
	body := &filtered{Closer: response.Body, decoder: json.NewDecoder(response.Body), next: t.nextList}
	if request.URL.Query().Get("watch") == "true" {
		body.next = t.nextEvent
	}
	response.Body, response.ContentLength = body, -1
	response.Header.Del("Content-Length")
	return response, nil
}

// filtered is a stream of JSON documents, each rewritten by next.
type filtered struct {
	io.Closer
	decoder *json.Decoder
	next    func(*json.Decoder) ([]byte, error)
	pending bytes.Reader
}

func (f *filtered) Read(into []byte) (int, error) {
	for f.pending.Len() == 0 {
		text, err := f.next(f.decoder)
		if err != nil {
			return 0, err
		}
		f.pending.Reset(text)
	}
	return f.pending.Read(into)
}

func (t Transport) nextList(decoder *json.Decoder) ([]byte, error) {
	var list struct {
		metav1.TypeMeta
		Metadata json.RawMessage   `json:"metadata,omitempty"`
		Items    []json.RawMessage `json:"items"`
	}
	if err := decoder.Decode(&list); err != nil {
		return nil, err
	}
	kept := list.Items[:0]
	for _, item := range list.Items {
		object, err := t.check(item)
		t.Report(object, err)
		if err == nil {
			kept = append(kept, item)
		}
	}
	list.Items = kept
	return json.Marshal(list)
}

// nextEvent drops the addition of an undecodable object, and turns any other event of one into its deletion.
func (t Transport) nextEvent(decoder *json.Decoder) ([]byte, error) {
	var event struct {
		Type   watch.EventType `json:"type"`
		Object json.RawMessage `json:"object"`
	}
	if err := decoder.Decode(&event); err != nil {
		return nil, err
	}
	if event.Type == watch.Bookmark || event.Type == watch.Error {
		return json.Marshal(event)
	}
	object, err := t.check(event.Object)
	if event.Type == watch.Deleted {
		t.Report(object, nil)
	} else {
		t.Report(object, err)
	}
	if err == nil {
		return json.Marshal(event)
	}
	if event.Type == watch.Added {
		return nil, nil
	}
	event.Type = watch.Deleted
	if event.Object, err = json.Marshal(object); err != nil {
		return nil, err
	}
	return json.Marshal(event)
}

// check returns the metadata of an object, and why its Go type cannot decode it.
func (t Transport) check(text []byte) (*metav1.PartialObjectMetadata, error) {
	object := &metav1.PartialObjectMetadata{}
	if err := utiljson.Unmarshal(text, object); err != nil {
		return object, err
	}
	if typed, err := t.Scheme.New(object.GroupVersionKind()); err == nil {
		return object, utiljson.Unmarshal(text, typed)
	}
	return object, nil // only its metadata was requested
}
