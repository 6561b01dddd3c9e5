// Package textfile reads the files that users give to Warren, as their tools save them: UTF-8 with or without a byte order mark,
// UTF-16 in either byte order, and any of these compressed with gzip. The result is always UTF-8, and its size is always limited.
package textfile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"golang.org/x/text/encoding/unicode"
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

var (
	gzipMagic = []byte{0x1f, 0x8b}
	utf8BOM   = []byte{0xef, 0xbb, 0xbf}
)

// Decode returns the content of a file as UTF-8 without a byte order mark. It checks the limit in a first pass, so a rejection
// allocates next to nothing. Plain UTF-8 is not copied.
func Decode(raw []byte, limit Limit) ([]byte, error) {
	if _, wide := utf16Order(raw); !wide && !bytes.HasPrefix(raw, gzipMagic) {
		text := bytes.TrimPrefix(raw, utf8BOM)
		if _, err := limit.Check(bytes.NewReader(text)); err != nil {
			return nil, err
		}
		return text, nil
	}
	text, err := decodeTwice(raw, limit)
	if err != nil && !errors.Is(err, ErrTooLarge) {
		return nil, fmt.Errorf("it starts like a gzip file but cannot be unpacked: %w", err)
	}
	return text, err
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
	if r, err = decoder(raw); err != nil {
		return nil, err
	}
	text := make([]byte, length)
	_, err = io.ReadFull(r, text)
	return text, err
}

// decoder streams raw as UTF-8.
func decoder(raw []byte) (io.Reader, error) {
	var r io.Reader = bytes.NewReader(raw)
	if bytes.HasPrefix(raw, gzipMagic) {
		var err error
		if r, err = gzip.NewReader(r); err != nil {
			return nil, err
		}
	}
	buffered := bufio.NewReader(r)
	start, err := buffered.Peek(len(utf8BOM))
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if order, wide := utf16Order(start); wide {
		return unicode.UTF16(order, unicode.UseBOM).NewDecoder().Reader(buffered), nil
	}
	if bytes.Equal(start, utf8BOM) {
		_, err = buffered.Discard(len(utf8BOM))
		return buffered, err
	}
	return buffered, nil
}

// utf16Order recognizes UTF-16 by its byte order mark, or by the zero byte of the ASCII character that JSON and YAML start with.
func utf16Order(start []byte) (order unicode.Endianness, wide bool) {
	if len(start) < 2 {
		return order, false
	}
	a, b := start[0], start[1]
	if (a == 0xff && b == 0xfe) || (a != 0 && b == 0) {
		return unicode.LittleEndian, true
	}
	return unicode.BigEndian, (a == 0xfe && b == 0xff) || (a == 0 && b != 0)
}
