package broker

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// term is an Erlang term as far as it matters here: its kind, the name of an atom, and what it is made of.
type term struct {
	kind  termKind
	text  string
	parts []term
}

type termKind int

const (
	atomTerm termKind = iota + 1
	numberTerm
	stringTerm
	binaryTerm
	tupleTerm
	listTerm
	mapTerm
)

// termReader reads the syntax that file:consult takes: no variables, calls or operators but a sign.
type termReader struct {
	text string
	at   int
}

// parseTerm reads a file that holds one term and a full stop.
func parseTerm(text string) (term, error) {
	terms, err := parseTerms(text, 1)
	if err != nil {
		return term{}, err
	}
	return terms[0], nil
}

// parseTerms reads a file of at least one and at most so many terms, each with a full stop.
func parseTerms(text string, most int) (out []term, err error) {
	defer func() {
		if fault, ok := recover().(termFault); ok {
			err = fmt.Errorf("line %d: %s", 1+strings.Count(text[:min(fault.at, len(text))], "\n"), fault.why)
		}
	}()
	if !utf8.ValidString(text) {
		return out, fmt.Errorf("it is not UTF-8")
	}
	r := &termReader{text: text}
	for len(out) == 0 || r.at < len(r.text) {
		if len(out) == most {
			r.fail("unexpected text after the full stop that ends the term")
		}
		out = append(out, r.term(0))
		r.want(".")
		if r.at < len(r.text) && !strings.ContainsRune(" \t\r\n%", rune(r.text[r.at])) {
			r.fail("unexpected text directly after the full stop that ends the term")
		}
		r.space()
	}
	return out, nil
}

type termFault struct {
	at  int
	why string
}

func (r *termReader) fail(format string, args ...any) {
	panic(termFault{at: r.at, why: fmt.Sprintf(format, args...)})
}

func (r *termReader) space() {
	for r.at < len(r.text) {
		switch c := r.text[r.at]; {
		case c == '%':
			end := strings.IndexByte(r.text[r.at:], '\n')
			if end < 0 {
				r.at = len(r.text)
				return
			}
			r.at += end
		case c == ' ' || c == '\t' || c == '\r' || c == '\n':
			r.at++
		default:
			return
		}
	}
}

func (r *termReader) next(token string) bool {
	r.space()
	if !strings.HasPrefix(r.text[r.at:], token) {
		return false
	}
	r.at += len(token)
	return true
}

func (r *termReader) want(token string) {
	if !r.next(token) {
		r.fail("%q is missing before %s", token, r.rest())
	}
}

func (r *termReader) rest() string {
	r.space()
	if r.at >= len(r.text) {
		return "the end"
	}
	line, _, _ := strings.Cut(r.text[r.at:], "\n")
	if len(line) > 20 {
		line = strings.ToValidUTF8(line[:20], "") + "…"
	}
	return fmt.Sprintf("%q", line)
}

// deepest is how far terms may be nested; configuration is not.
const deepest = 64

func (r *termReader) term(depth int) term {
	if depth > deepest {
		r.fail("terms are nested more than %d deep", deepest)
	}
	switch {
	case r.next("{"):
		return term{kind: tupleTerm, parts: r.sequence("}", depth)}
	case r.next("["):
		return term{kind: listTerm, parts: r.sequence("]", depth)}
	case r.next("#{"):
		return term{kind: mapTerm, parts: r.pairs(depth)}
	case r.next("<<"):
		return r.binary()
	case r.next(`"`):
		return r.strings()
	case r.next("'"):
		return term{kind: atomTerm, text: r.quoted('\'')}
	}
	return r.word()
}

func (r *termReader) sequence(end string, depth int) (parts []term) {
	if r.next(end) {
		return nil
	}
	for {
		parts = append(parts, r.term(depth+1))
		switch {
		case r.next(","):
		case end == "]" && r.next("|"):
			parts = append(parts, r.term(depth+1))
			r.want(end)
			return parts
		default:
			r.want(end)
			return parts
		}
	}
}

func (r *termReader) pairs(depth int) (parts []term) {
	for !r.next("}") {
		if len(parts) > 0 {
			r.want(",")
		}
		key := r.term(depth + 1)
		r.want("=>")
		parts = append(parts, term{kind: tupleTerm, parts: []term{key, r.term(depth + 1)}})
	}
	return parts
}

// reservedWords are no atoms without quotes, in one release of Erlang or another.
var reservedWords = []string{
	"after", "and", "andalso", "band", "begin", "bnot", "bor", "bsl", "bsr", "bxor", "case", "catch", "cond", "div", "else", "end", "fun", "if", "let",
	"maybe", "not", "of", "or", "orelse", "receive", "rem", "try", "when", "xor",
}

// binary reads strings and bytes.
func (r *termReader) binary() term {
	out := term{kind: binaryTerm}
	for !r.next(">>") {
		if out.text != "" || len(out.parts) > 0 {
			r.want(",")
		}
		if r.next(`"`) {
			out.text += r.quoted('"')
			r.size()
			if r.next("/") && !r.next("utf8") && !r.next("latin1") {
				r.fail("a string in a binary must be utf8 or latin1, not %s", r.rest())
			}
			out.parts = append(out.parts, term{kind: stringTerm})
			continue
		}
		part := r.word()
		if part.kind != numberTerm {
			r.fail("a binary must consist of strings and numbers, not %s", part.text)
		}
		r.size()
		out.parts = append(out.parts, part)
	}
	return out
}

// size of a part of a binary, if it has one.
func (r *termReader) size() {
	if r.next(":") && r.word().kind != numberTerm {
		r.fail("the size of a binary segment must be a number")
	}
}

// strings that follow one another are one.
func (r *termReader) strings() term {
	out := term{kind: stringTerm, text: r.quoted('"')}
	for r.next(`"`) {
		out.text += r.quoted('"')
	}
	return out
}

// quoted reads to the end of what has been opened. Escapes stay as they are: nobody compares what has any.
func (r *termReader) quoted(end byte) string {
	begin := r.at
	for r.at < len(r.text) {
		switch r.text[r.at] {
		case '\\':
			r.at++
		case end:
			r.at++
			return r.text[begin : r.at-1]
		}
		r.at++
	}
	r.at = begin
	r.fail("the quote %c is not closed", end)
	return ""
}

func (r *termReader) word() term {
	r.space()
	begin := r.at
	if r.at < len(r.text) && (r.text[r.at] == '-' || r.text[r.at] == '+') {
		r.at++
		r.space()
	}
	first, _ := utf8.DecodeRuneInString(r.text[r.at:])
	switch {
	case first >= '0' && first <= '9':
		return r.number(begin)
	case first == '$' && r.at+1 < len(r.text):
		r.at++
		if r.text[r.at] == '\\' {
			r.at++
		}
		_, size := utf8.DecodeRuneInString(r.text[r.at:])
		r.at += size
		return term{kind: numberTerm}
	case begin == r.at && unicode.IsLower(first):
		return r.atom()
	case unicode.IsUpper(first) || first == '_':
		r.fail("%s is a variable: atoms start with a lowercase letter or are single-quoted", r.rest())
	}
	r.fail("a term cannot begin with %s", r.rest())
	return term{}
}

// atom without quotes.
func (r *termReader) atom() term {
	begin := r.at
	for r.at < len(r.text) {
		c, size := utf8.DecodeRuneInString(r.text[r.at:])
		if !isAtomRune(c) {
			break
		}
		r.at += size
	}
	name := r.text[begin:r.at]
	if slices.Contains(reservedWords, name) {
		r.fail("%s is a reserved word: put it in single quotes", name)
	}
	return term{kind: atomTerm, text: name}
}

func isAtomRune(c rune) bool {
	return c == '_' || c == '@' || unicode.IsLetter(c) || c >= '0' && c <= '9'
}

// number reads 1, 1_000, 16#ff, 1.5 and 1.5e-3.
func (r *termReader) number(begin int) term {
	is := func(c byte) bool { return r.at < len(r.text) && r.text[r.at] == c }
	base := r.digits(10)
	switch {
	case is('#'):
		n, err := strconv.Atoi(strings.ReplaceAll(base, "_", ""))
		if err != nil || n < 2 || n > 36 {
			r.fail("%s# is not a valid base", base)
		}
		if r.at++; r.digits(n) == "" {
			r.fail("digits are missing after #")
		}
	case is('.') && r.at+1 < len(r.text) && r.text[r.at+1] >= '0' && r.text[r.at+1] <= '9':
		r.at++
		r.digits(10)
		r.exponent(is)
	}
	if c, _ := utf8.DecodeRuneInString(r.text[r.at:]); r.at < len(r.text) && isAtomRune(c) {
		r.fail("%q is not a number", r.text[begin:r.at]+string(c))
	}
	return term{kind: numberTerm, text: r.text[begin:r.at]}
}

// exponent of a number with a point, if it has one.
func (r *termReader) exponent(is func(byte) bool) {
	if !is('e') && !is('E') {
		return
	}
	if r.at++; is('-') || is('+') {
		r.at++
	}
	if r.digits(10) == "" {
		r.fail("digits are missing after e")
	}
}

// digits of a base; a _ may stand between two of them.
func (r *termReader) digits(base int) string {
	digit := func(at int) bool {
		return at < len(r.text) && strings.IndexByte("0123456789abcdefghijklmnopqrstuvwxyz"[:base], r.text[at]|0x20) >= 0
	}
	from := r.at
	for digit(r.at) || r.at > from && r.at < len(r.text) && r.text[r.at] == '_' && digit(r.at-1) && digit(r.at+1) {
		r.at++
	}
	return r.text[from:r.at]
}
