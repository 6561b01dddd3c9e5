// Package textfile reads the files that users give to Warren, as their tools save them: UTF-8 with or without a byte order mark,
// UTF-16 with one, and any of these compressed with gzip. The result is always UTF-8, and its size is always limited.
package textfile

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ErrTooLarge marks a text that exceeds its limit.
var ErrTooLarge = errors.New("too large")

// Limit bounds a text. broker.JSONLimits is one, and MaxBytes another.
type Limit interface {
	// Check reads the text in constant memory and returns its length, or an error that wraps ErrTooLarge.
	Check(io.Reader) (length int64, err error)
}

// MaxBytes limits the length of a text. Use whole MiB.
type MaxBytes int64

// Check implements Limit.
func (m MaxBytes) Check(r io.Reader) (int64, error) {
	length, err := io.Copy(io.Discard, io.LimitReader(r, int64(m)+1))
	if length > int64(m) {
		return 0, m.exceeded()
	}
	return length, err
}

func (m MaxBytes) exceeded() error {
	return fmt.Errorf("%w: the limit is %d MiB", ErrTooLarge, m>>20)
}

var gzipMagic = []byte{0x1f, 0x8b}

// Decode returns the content of a file as UTF-8 without a byte order mark. It checks the limit in a first pass, so a rejection
// allocates next to nothing. Plain UTF-8 is not copied.
func Decode(raw []byte, limit Limit) ([]byte, error) {
	text, err := decodeTwice(raw, limit)
	switch {
	case errors.Is(err, ErrTooLarge):
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("it starts like a gzip file but cannot be unpacked: %w", err)
	case bytes.IndexByte(text, 0) >= 0:
		return nil, errors.New("it is not a text file, or is UTF-16 without a byte order mark: use text in UTF-8")
	}
	return text, nil
}

func decodeTwice(raw []byte, limit Limit) ([]byte, error) {
	r, err := decoder(raw)
	if err != nil {
		return nil, err
	}
	length, err := limit.Check(r)
	if err != nil {
		return nil, err
	}
	if length == int64(len(raw)) && utf8.Valid(raw) { // decoding would change nothing
		return raw, nil
	}

	if r, err = decoder(raw); err != nil {
		return nil, err
	}
	text := make([]byte, length)
	_, err = io.ReadFull(r, text)
	return text, err
}

// decoder streams raw as UTF-8. Invalid UTF-8 passes unchanged, so that Read can report where it is.
func decoder(raw []byte) (io.Reader, error) {
	var r io.Reader = bytes.NewReader(raw)
	if bytes.HasPrefix(raw, gzipMagic) {
		var err error
		if r, err = gzip.NewReader(r); err != nil {
			return nil, err
		}
	}
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop)), nil
}
