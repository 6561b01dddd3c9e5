package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"unicode/utf8"
)

// Read reads and decodes the file at path, or stdin if path is "-" and stdin is not nil. The limit applies to the file and to its
// decoded content; a regular file that exceeds it is rejected unread. Every error names the file.
func Read(path string, stdin io.Reader, limit MaxBytes) ([]byte, error) {
	source := stdin
	if path != "-" || stdin == nil {
		file, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		defer func() { _ = file.Close() }()
		source = file
	}
	text, err := read(source, limit)
	if named := new(fs.PathError); err != nil && !errors.As(err, &named) {
		return nil, fmt.Errorf("%s: %w", Name(path), err)
	}
	return text, err
}

// Name is how messages refer to a path that was passed to Read.
func Name(path string) string {
	if path == "-" {
		return "standard input"
	}
	return path
}

func read(source io.Reader, limit MaxBytes) ([]byte, error) {
	raw, err := readAll(source, limit)
	if err != nil {
		return nil, err
	}
	text, err := Decode(raw, limit)
	if err != nil {
		return nil, err
	}
	// encoding/json would replace invalid bytes, and so change names without notice.
	for offset := 0; offset < len(text); {
		r, size := utf8.DecodeRune(text[offset:])
		if r == utf8.RuneError && size == 1 {
			return nil, fmt.Errorf("%s is not valid UTF-8: save the file as UTF-8", Position(text, int64(offset)))
		}
		offset += size
	}
	return text, nil
}

func readAll(source io.Reader, limit MaxBytes) ([]byte, error) {
	size, isKnown := sizeOf(source)
	if size > int64(limit) {
		return nil, limit.exceeded()
	}
	if isKnown {
		raw := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
		_, err := limit.Check(io.TeeReader(source, raw))
		return raw.Bytes(), err
	}

	var stream pieces
	if _, err := limit.Check(io.TeeReader(source, &stream)); err != nil {
		return nil, err
	}
	return bytes.Join(stream, nil), nil
}

// sizeOf knows the size of a regular file.
func sizeOf(source io.Reader) (size int64, isKnown bool) {
	file, isFile := source.(fs.File)
	if !isFile {
		return 0, false
	}
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return 0, false
	}
	return info.Size(), true
}

// pieces holds a stream until its end. A buffer that grows by copying would take four times the limit to reject a stream.
type pieces [][]byte

func (p *pieces) Write(piece []byte) (int, error) {
	*p = append(*p, bytes.Clone(piece))
	return len(piece), nil
}
