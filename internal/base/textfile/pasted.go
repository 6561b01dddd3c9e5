package textfile

import (
	"bytes"
	"fmt"
	"regexp"
	"unicode/utf8"
)

// Web pages, chat programs and word processors change a text that is copied from them. Much of the result is still valid YAML, with other
// keys and values than it shows.
const (
	// invisible are the spaces other than that of ASCII, and the characters without a width.
	invisible = `\x{A0}\x{AD}\x{2000}-\x{200F}\x{202F}\x{2060}\x{3000}\x{FEFF}`
	// beforeValue is the indentation with the dashes of lists, and perhaps a key.
	beforeValue = `^[ -]*(?:[\w./"'-]+: *)?`
	// inList is what can precede an item of a list in brackets.
	inList = `(?:\[(?:[^"'#]|"[^"]*"|'[^']*')*)?`
)

// pastedSyntax has one group each, which matches the character that does not belong there.
var pastedSyntax = []*regexp.Regexp{
	regexp.MustCompile(beforeValue + inList + `([` + invisible + `])`),
	regexp.MustCompile(`^[ -]*[\w./-]+([` + invisible + `])\S*:(?: |$)`),
	regexp.MustCompile(beforeValue + `[^#]*[^#` + invisible + `]([` + invisible + `])[ ` + invisible + `]*$`),
	regexp.MustCompile(beforeValue + `([“”‘’„])[^“”‘’]*[“”‘’](?: +#.*)?$`),
	regexp.MustCompile(beforeValue + `\[(?:[^"'#]*, *| *)([“”‘’„])`),
	regexp.MustCompile(`^ *([–—•]) [\w./-]+:(?: |$)`),
}

var invisibleCharacter = regexp.MustCompile(`[` + invisible + `]`)

// pastedYAMLError returns the first trace of copying in a YAML text, or nil. What is in quotes, comments and block scalars is the user's.
func pastedYAMLError(text []byte) error {
	for number, line := range yamlLines(text) {
		if isFence(line) {
			return fmt.Errorf("line %d has %s", number, codeFence)
		}
		if isASCII := utf8.RuneCount(line) == len(line); isASCII {
			continue
		}

		for _, syntax := range pastedSyntax {
			if match := syntax.FindSubmatchIndex(line); match != nil {
				offset := match[2]
				return fmt.Errorf("line %d, column %d has %s", number, utf8.RuneCount(line[:offset])+1, pastedAt(line[offset:]))
			}
		}
	}
	return nil
}

const codeFence = "a Markdown code fence: remove the fence, and the text outside it"

func isFence(line []byte) bool {
	return bytes.HasPrefix(line, []byte("```")) || bytes.HasPrefix(line, []byte("~~~"))
}

// pastedAt names the trace of copying at the start of text, with its remedy. It returns "" if there is none.
func pastedAt(text []byte) string {
	character, size := utf8.DecodeRune(text)
	switch {
	case isFence(text):
		return codeFence
	case character == '\u00a0':
		return "a no-break space (U+00A0): replace it with an ordinary space"
	case invisibleCharacter.Match(text[:size]):
		return fmt.Sprintf("an invisible character (%U): delete it, or replace it with an ordinary space", character)
	case bytes.ContainsRune([]byte("“”‘’„"), character):
		return `a typographic quote: replace it with a straight one (")`
	case bytes.ContainsRune([]byte("–—•"), character):
		return "a typographic dash or bullet: replace it with a hyphen (-)"
	}
	return ""
}
