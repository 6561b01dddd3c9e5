package textfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	yamlstream "go.yaml.in/yaml/v2"
	"sigs.k8s.io/yaml"
)

// MaxManifestBytes is the limit for files of Kubernetes manifests.
const MaxManifestBytes MaxBytes = 16 << 20

// Manifest is one Kubernetes object of a file.
type Manifest struct {
	// Place locates it for messages, as "document 2" or "document 2, item 1". Empty documents are not counted.
	Place string
	// APIVersion and Kind are empty if the object has none.
	APIVersion, Kind string
	// JSON is the whole object.
	JSON []byte
}

// Manifests returns the objects of a YAML or JSON stream, as kubectl reads it: documents without content are skipped, and lists
// (kind: List, or any other kind that ends in List and has items) are replaced by their items.
func Manifests(text []byte) ([]Manifest, error) {
	documents, err := documents(text)
	if err != nil {
		return nil, cmp.Or(templateError(text), err)
	}
	var all []Manifest
	for i, document := range documents {
		if all, err = appendObjects(all, fmt.Sprintf("document %d", i+1), document, 0); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// maxListDepth bounds the work for lists in lists, each level of which is decoded again.
const maxListDepth = 4

func appendObjects(all []Manifest, place string, document []byte, depth int) ([]Manifest, error) {
	var head struct {
		APIVersion string          `json:"apiVersion"`
		Kind       string          `json:"kind"`
		Items      json.RawMessage `json:"items"`
	}
	if json.Unmarshal(document, &head) != nil {
		return nil, fmt.Errorf("%s is not a Kubernetes object with apiVersion and kind", place)
	}
	if !strings.HasSuffix(head.Kind, "List") || head.Items == nil {
		return append(all, Manifest{Place: place, APIVersion: head.APIVersion, Kind: head.Kind, JSON: document}), nil
	}
	if depth == maxListDepth {
		return nil, fmt.Errorf("%s: lists are nested more than %d deep", place, maxListDepth)
	}
	var items []json.RawMessage
	if json.Unmarshal(head.Items, &items) != nil {
		return nil, fmt.Errorf("%s: items is not a list", place)
	}
	for i, item := range items {
		var err error
		if all, err = appendObjects(all, fmt.Sprintf("%s, item %d", place, i+1), item, depth+1); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// documents returns each document that has content as JSON.
func documents(text []byte) ([][]byte, error) {
	if !bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		return yamlDocuments(text)
	}
	all, err := jsonDocuments(text)
	if err == nil {
		return all, nil
	}
	// YAML in flow style also starts with a brace.
	if all, yamlErr := yamlDocuments(text); yamlErr == nil || errors.Is(yamlErr, ErrTooLarge) {
		return all, yamlErr
	}
	return nil, JSONError(text, err)
}

func jsonDocuments(text []byte) (all [][]byte, err error) {
	for decoder := json.NewDecoder(bytes.NewReader(text)); ; {
		var document json.RawMessage
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		all = append(all, document)
	}
}

// yamlDocuments uses the parser's own stream. The one of apimachinery splits at lines of dashes instead: it silently drops the rest of
// a document whose first line is indented, and counts the lines of each document from 1.
func yamlDocuments(text []byte) (all [][]byte, err error) {
	if err := CheckYAML(text, MaxManifestBytes); err != nil {
		return nil, err
	}
	for decoder := yamlstream.NewDecoder(bytes.NewReader(text)); ; {
		var value any
		if err := decoder.Decode(&value); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, fmt.Errorf("invalid YAML: %s", yamlFault(err, len(all)+1))
		}
		if value == nil {
			continue
		}
		// The conversion of Kubernetes takes one document, as text.
		document, err := yamlstream.Marshal(value)
		if err == nil {
			document, err = yaml.YAMLToJSON(document)
		}
		if err != nil {
			return nil, fmt.Errorf("invalid YAML: %s", yamlFault(err, len(all)+1))
		}
		all = append(all, document)
	}
}

// yamlFault describes an error of the YAML library. Its syntax errors name a line and quote nothing. The others quote the value,
// which may be a password.
func yamlFault(err error, document int) string {
	if text := strings.TrimPrefix(err.Error(), "yaml: "); strings.HasPrefix(text, "line ") {
		return text
	}
	if strings.Contains(err.Error(), "excessive aliasing") {
		return fmt.Sprintf("document %d consists almost entirely of aliases, which Kubernetes rejects too", document)
	}
	return fmt.Sprintf("document %d has a value that cannot be read: put quotes around values that start with *, { or !", document)
}
