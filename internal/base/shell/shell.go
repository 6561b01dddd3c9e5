// Package shell writes the commands that Warren prints for a user to run. Applications choose the names of vhosts and queues, so no
// value may reach a shell unquoted.
package shell

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"al.essio.dev/pkg/shellescape"
)

// Command returns the text from which a POSIX shell reads exactly these words.
func Command(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = quote(word)
	}
	return strings.Join(quoted, " ")
}

func quote(word string) string {
	// A command substitution drops final line feeds, so those can only be written as they are.
	body := strings.TrimRight(word, "\n")
	lineFeeds := word[len(body):]
	if utf8.ValidString(body) && !strings.ContainsFunc(body, isUnprintable) {
		return shellescape.Quote(word)
	}

	// A terminal acts on control characters, and Warren's reports escape them, which would change the word. So the shell has to
	// produce them. Not every sh knows $'…', but all have printf.
	quoted := `"$(printf %b ` + shellescape.Quote(withOctalEscapes(body)) + `)"`
	if lineFeeds != "" {
		quoted += shellescape.Quote(lineFeeds)
	}
	return quoted
}

func isUnprintable(r rune) bool { return !unicode.IsPrint(r) }

// withOctalEscapes returns the argument from which printf's %b prints a text.
func withOctalEscapes(text string) string {
	var out strings.Builder
	for _, b := range []byte(text) {
		if b < ' ' || b > '~' || b == '\\' {
			fmt.Fprintf(&out, `\0%03o`, b)
		} else {
			out.WriteByte(b)
		}
	}
	return out.String()
}
