package textfile

import (
	"bytes"
	"compress/gzip"
)

// Gzip compresses a text. Equal texts give equal bytes.
func Gzip(text []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(text) // writes to a buffer do not fail
	_ = w.Close()
	return out.Bytes()
}
