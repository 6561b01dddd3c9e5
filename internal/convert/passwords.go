package convert

import (
	"encoding/base64"
	"regexp"
	"strings"
)

const secretWords = `passw|passphrase|pass\b|pass_|pwd|bindpw|(\b|_)pw\b|secret|token|credential|cookie|` +
	`(private|access|api|signing|license)[-_.]?key|authorization|webhook|dsn\b`

var (
	secretWord = regexp.MustCompile(`(?i)` + secretWords)
	// harmlessName ends the names that refer to a secret or describe it.
	harmlessName = regexp.MustCompile(`(?i)(_endpoint|_module|_cache|_path|file|secretName|Class)$`)
	// secretForm is a password in an address, an assignment, a key in PEM or an HTTP header.
	secretForm = regexp.MustCompile(`(?i)://[^/\s]*@|\w:\S+@\w|(` + secretWords + `)\w*\\?["']?\s*[=:,]\s*\S|[?&](key|sig)=|` +
		`PRIVATE KEY|\b(bearer|basic) \S{8}|^(bearer|basic) \S+$|://hooks\.`)
	// secretCommand takes a password without naming it.
	secretCommand = regexp.MustCompile(`add_user|authenticate_user|rabbitmqadmin|(^|\s)(-\w*u|--user)[\s=]*\S+:\S|(^|\s)-[pPw]\s*[^/\s]`)
	variable      = regexp.MustCompile(`\$[({]?\w+[)}]?`)

	// A variable can have any name, so only these keep their value in the manifests.
	harmlessVariable = regexp.MustCompile(`^(RABBITMQ_|ERL_|LC_)|^(TZ|LANG|LANGUAGE)$|(^|_)(LEVEL|FORMAT|HOST|PORT|URL|DIR|PATH|REGION)$`)
	harmlessValue    = regexp.MustCompile(`^(true|false|yes|no|[0-9]{0,5})$`)

	passwordField = regexp.MustCompile(`(?i)(password|pass|bindpw|cookie|client_secret)$`)
	passwordLine  = regexp.MustCompile(`(?m)^[^#=\n]*(?:password|_pass|_secret)[ \t]*=[ \t]*'?([^'\s]+)`)
)

// passwords are those that the input names as such. They are withheld wherever else they occur.
type passwords map[string]bool

// maxPasswords bounds the work of searching every carried value for each of them. Those beyond it are found by name and form only.
const maxPasswords = 1000

func knownPasswords(roots []*node) passwords {
	out := passwords{}
	add := func(text string) {
		if !harmlessValue.MatchString(text) && len(out) < maxPasswords {
			out[text] = true
		}
	}
	for _, root := range roots {
		for n := range root.all() {
			if passwordField.MatchString(n.key) {
				add(n.text())
				if plain, err := base64.StdEncoding.DecodeString(n.text()); err == nil && strings.HasPrefix(n.path, "data.") {
					add(string(plain))
				}
			}
			if passwordField.MatchString(n.field("name").text()) {
				add(n.field("value").text())
			}
			for _, match := range passwordLine.FindAllStringSubmatch(n.text(), -1) {
				add(match[1])
			}
		}
	}
	return out
}

// in reports whether a text is a known password, or contains one that is too long to be there by chance.
func (p passwords) in(text string) bool {
	const distinctive = 10
	for password := range p {
		if text == password || (len(password) >= distinctive && strings.Contains(text, password)) {
			return true
		}
	}
	return false
}

// secret reports whether a named value may be or contain a password.
func (p passwords) secret(name, value string) bool {
	if value == "true" || value == "false" || value == "" {
		return false
	}
	return (secretWord.MatchString(name) && !harmlessName.MatchString(name)) || secretForm.MatchString(value) || p.in(value)
}

func (p passwords) secretVariable(name, value string) bool {
	return p.secret(name, value) || (!harmlessVariable.MatchString(name) && !harmlessValue.MatchString(value))
}

func (p passwords) secretLine(key, value string) bool {
	return p.secret(key[strings.LastIndex(key, ".")+1:], value) || strings.Contains(key, ".key.")
}

// secretArguments reports whether a command line may contain a password. References to variables are harmless.
func (p passwords) secretArguments(words []string) bool {
	line := variable.ReplaceAllString(strings.Join(words, " "), "")
	for word := range strings.FieldsSeq(line) {
		if p.in(word) {
			return true
		}
	}
	return secretWord.MatchString(line) || secretCommand.MatchString(line)
}
