package textfile

import (
	"bytes"
	"compress/gzip"
)

// gzipLevel is above the default, because what Warren compresses has to fit into a ConfigMap or a Secret. At the default level, the
// largest record of a split is twice as large.
const gzipLevel = 8

// Gzip compresses a text. Equal texts give equal bytes.
func Gzip(text []byte) []byte {
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzipLevel) // the level is valid
	_, _ = w.Write(text)                         // writes to a buffer do not fail
	_ = w.Close()
	return out.Bytes()
}
