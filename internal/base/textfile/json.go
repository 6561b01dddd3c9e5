package textfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"
)

// Position is the line and column of the byte at offset, both counted from 1.
func Position(text []byte, offset int64) string {
	before := text[:min(max(offset, 0), int64(len(text)))]
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return fmt.Sprintf("line %d, column %d", bytes.Count(before, []byte("\n"))+1, utf8.RuneCount(line)+1)
}

// JSONError rewrites an error of encoding/json about text so that it gives line and column. It quotes nothing of the text, which may
// hold passwords. Other errors are returned unchanged.
func JSONError(text []byte, err error) error {
	var syntax *json.SyntaxError
	var kind *json.UnmarshalTypeError
	switch {
	case err == nil:
		return nil
	case len(bytes.TrimSpace(text)) == 0:
		return errors.New("it is empty")
	case bytes.HasPrefix(bytes.TrimSpace(text), []byte("<")):
		return errors.New("it is HTML or XML, such as the error page of a proxy, and not JSON")
	case errors.Is(err, io.ErrUnexpectedEOF), errors.As(err, &syntax) && syntax.Error() == "unexpected end of JSON input":
		return fmt.Errorf("it ends too early, at %s", Position(text, int64(len(text))))
	case syntax != nil:
		offset := lastCharacter(text, syntax.Offset)
		return fmt.Errorf("invalid JSON at %s%s", Position(text, offset), jsonCause(text, offset))
	case !errors.As(err, &kind):
		return err
	case kind.Field == "":
		return errors.New("it is not one JSON object")
	case kind.Offset == 0:
		return fmt.Errorf("%s has the wrong type", kind.Field)
	}
	return fmt.Errorf("%s has the wrong type at %s", kind.Field, Position(text, kind.Offset-1))
}

// lastCharacter returns the offset of the character that precedes end. A syntax error reports where the wrong character ends.
func lastCharacter(text []byte, end int64) int64 {
	before := text[:min(end, int64(len(text)))]
	_, size := utf8.DecodeLastRune(before)
	return int64(len(before) - size)
}

// jsonCause continues a sentence about a syntax error at offset, if editing or copying commonly causes it.
func jsonCause(text []byte, offset int64) string {
	before, rest := bytes.TrimSpace(text[:offset]), text[offset:]
	closes := bytes.HasPrefix(rest, []byte("]")) || bytes.HasPrefix(rest, []byte("}"))

	switch pasted := pastedAt(rest); {
	case pasted != "":
		return ", which has " + pasted
	case bytes.HasPrefix(rest, []byte("//")), bytes.HasPrefix(rest, []byte("/*")):
		return ", which has a comment: remove it, because JSON allows none"
	case closes && bytes.HasSuffix(before, []byte(",")):
		return ", which follows a comma: remove the comma after the last element"
	}
	return ""
}
