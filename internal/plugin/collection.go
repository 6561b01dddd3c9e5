package plugin

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/internal/base/printable"
)

// collection is the files of an archive.
type collection struct {
	files []file
	// missing says what could not be had.
	missing bytes.Buffer
	// hidden is a text that is in no file; nothing if it is empty.
	hidden []byte
}

type file struct {
	name string
	text []byte
}

// add a file, unless there is nothing in it.
func (c *collection) add(name string, text []byte) {
	if len(text) > 0 {
		c.files = append(c.files, file{name: name, text: text})
	}
}

func (c *collection) addYAML(name string, value any) {
	text, err := json.Marshal(value)
	if err == nil {
		text, err = yaml.JSONToYAML(printable.JSON(text))
	}
	c.miss(name, err)
	c.add(name, text)
}

// miss writes down what there is no file of, if there is an error.
func (c *collection) miss(what string, err error) {
	if err != nil {
		fmt.Fprintf(&c.missing, "%s: %v\n", what, err)
	}
}

// pack all files, in one folder.
func (c *collection) pack(now time.Time) ([]byte, error) {
	c.add("missing.txt", c.missing.Bytes())
	slices.SortFunc(c.files, func(a, b file) int { return cmp.Compare(a.name, b.name) })
	var out bytes.Buffer
	packed := gzip.NewWriter(&out)
	archive := tar.NewWriter(packed)
	for _, f := range c.files {
		text := f.text
		if len(c.hidden) > 0 {
			text = bytes.ReplaceAll(text, c.hidden, []byte("(hidden)"))
		}
		if err := archive.WriteHeader(&tar.Header{Name: "warren-debug/" + f.name, Mode: 0o600, Size: int64(len(text)), ModTime: now}); err != nil {
			return nil, err
		}
		if _, err := archive.Write(text); err != nil {
			return nil, err
		}
	}
	err := errors.Join(archive.Close(), packed.Close())
	return out.Bytes(), err
}
