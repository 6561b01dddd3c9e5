//go:build broker

package convert_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/convert"
)

// installation is the old cluster, as its owner knows it.
type installation struct {
	text      string
	documents []convert.Document
	// fields are the scalars of the input by path; the text of a rabbitmq.conf has the empty path.
	fields map[string]string
	// login of the default user. The test chooses what the input leaves to a Secret.
	login desired.Login
}

var (
	namedUser     = regexp.MustCompile(`(?:\bdefault_user\s*=|\busername:)\s*["']?([\w.-]+)`)
	namedPassword = regexp.MustCompile(`(?:\bdefault_pass\s*=|\bpassword:)\s*["']?([\w.-]+)`)
)

func firstMatch(pattern *regexp.Regexp, text string) string {
	if match := pattern.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

func readInstallation(t *testing.T, file string) installation {
	raw, err := os.ReadFile(file)
	must(t, err)
	text, old := string(raw), installation{text: string(raw), fields: map[string]string{}}
	unnamed := "guest" // the hardest case
	if strings.Contains(text, "RabbitmqCluster") && !strings.Contains(text, "externalSecret") {
		unnamed = "default_user_generated"
	}
	old.login.Username = cmp.Or(firstMatch(namedUser, text), unnamed)
	old.login.Password = cmp.Or(firstMatch(namedPassword, text), "of-the-old-secret")
	if convert.IsConf(raw) {
		old.documents, old.fields[""] = []convert.Document{{File: file, Conf: text}}, text
		return old
	}
	manifests, err := textfile.Manifests(raw)
	must(t, err)
	for _, m := range manifests {
		var value any
		must(t, json.Unmarshal(m.JSON, &value))
		old.flatten("", value)
		old.documents = append(old.documents, convert.Document{File: file, JSON: m.JSON})
	}
	return old
}

func (old installation) flatten(path string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for key, field := range v {
			old.flatten(strings.TrimPrefix(path+"."+key, "."), field)
		}
	case []any:
		for i, item := range v {
			old.flatten(fmt.Sprintf("%s[%d]", path, i), item)
		}
	default:
		old.fields[path] = fmt.Sprint(v)
	}
}

// value is that of a field, a variable or a line which the report names.
func (old installation) value(t *testing.T, path string) string {
	field, key, _ := strings.Cut(path, ": ")
	if _, conf := old.fields[""]; conf {
		field, key = "", path
	}
	text := cmp.Or(old.fields[field+".value"], old.fields[field])
	if key != "" && old.fields[field+".value"] == "" {
		text = firstMatch(regexp.MustCompile(`(?m)^\s*`+regexp.QuoteMeta(key)+`\s*=\s*(.*)$`), text)
	}
	if text == "" {
		t.Fatalf("the report refers to %s, which the input does not have", path)
	}
	return text
}

// secrets are the entries of the Secrets that exist for the new cluster, by name.
type secrets map[string]map[string]string

// entry is that of a Secret of the old installation.
func (old installation) entry(key string) string {
	switch {
	case strings.Contains(key, "user"):
		return old.login.Username
	case strings.Contains(key, "password"):
		return old.login.Password
	}
	return "of-an-old-secret"
}

var (
	createSecret = regexp.MustCompile(`create secret generic (\S+)`)
	secretEntry  = regexp.MustCompile(`--from-(?:literal='?([^=]+)=([^'\s]+)|file=([^=\s]+)(?:=<.*jsonpath=\{\.data\.(.*)\})?)`)
)

// follow creates the Secrets as the report's commands do.
func (old installation) follow(t *testing.T, result convert.Result) secrets {
	out := secrets{"": {"username": old.login.Username, "password": old.login.Password}} // any Secret that already exists
	for _, note := range result.Notes {
		name := firstMatch(createSecret, note.Command)
		if name == "" {
			continue
		}
		out[name] = map[string]string{}
		for _, match := range secretEntry.FindAllStringSubmatch(note.Command, -1) {
			key, oldKey := cmp.Or(match[1], match[3]), cmp.Or(match[4], match[3])
			written := regexp.MustCompile(`Write the value of ((?:\S+ )?\S+) to the file ` + regexp.QuoteMeta(key) + `($|[.,] )`)
			if path := firstMatch(written, note.Text); path != "" {
				out[name][key] = old.value(t, path)
			} else {
				out[name][key] = cmp.Or(match[2], old.entry(oldKey))
			}
		}
	}
	return out
}
