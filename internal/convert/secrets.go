package convert

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/base/shell"
)

// origin is where the user finds a value that belongs into a Secret. At most one of the three ways is set.
type origin struct {
	// kind ("secret" or "configmap"), name and key of an object, in the old namespace unless it has another.
	kind, namespace, name, key string
	// literal is a value that may be printed.
	literal string
	// manual describes a value that the user has to put into a file.
	manual string
	// known is the value of a username if the input has it, and generated is set if the old operator chose it. Neither is printed.
	known     string
	generated bool
}

func fromSecret(name, key string) origin { return origin{kind: "secret", name: name, key: key} }

func valueOf(n *node) origin { return origin{manual: "the value of " + n.path} }

type secretEntry struct {
	key  string
	from origin
}

// secretPlan is a Secret that the manifests reference and the user creates.
type secretPlan struct {
	name, purpose string
	entries       []secretEntry
}

// The purposes of the Secrets, by the suffix of their names. None is a suffix of Warren's own Secrets.
var secretPurposes = map[string]string{
	"login":       "the administrator of the new cluster, with the login of the old default user",
	"source":      "the connection to the old cluster, whose user needs the tag administrator and permissions in every vhost",
	"settings":    "the lines of rabbitmq.conf that may contain passwords",
	"env":         "the environment variables that may contain passwords",
	"sidecars":    "the environment variables of other containers that may contain passwords",
	"advanced":    "advanced.config, whose strings may contain passwords",
	"definitions": "the definitions, which may contain passwords",
}

// store plans an entry of a Secret, and returns the name of the Secret.
func (c *conversion) store(suffix, key string, from origin) string {
	name := c.cluster.Name + "-" + suffix
	i := slices.IndexFunc(c.secrets, func(s secretPlan) bool { return s.name == name })
	if i < 0 {
		i, c.secrets = len(c.secrets), append(c.secrets, secretPlan{name: name, purpose: secretPurposes[suffix]})
	}
	c.secrets[i].entries = append(c.secrets[i].entries, secretEntry{key, from})
	return name
}

// noteSecrets adds one action for each Secret. Its command passes no password as an argument.
func (c *conversion) noteSecrets() {
	for _, s := range c.secrets {
		text := "create it before you apply the manifests. It holds " + s.purpose
		words := []string{kubectl(c.cluster.Namespace, "create", "secret", "generic", s.name)}
		for _, e := range s.entries {
			switch {
			case e.from.literal != "":
				words = append(words, "--from-literal="+shell.Command(e.key+"="+e.from.literal))
			case e.from.kind != "":
				words = append(words, "--from-file="+shell.Command(e.key)+"=<("+c.readCommand(e.from)+")")
			default:
				words = append(words, "--from-file="+shell.Command(e.key))
				text += fmt.Sprintf(". Write %s to the file %s", cmp.Or(e.from.manual, "the old cluster's "+e.key), e.key)
				if e.key == "username" || e.key == "password" {
					text += ", without a line break"
				}
			}
		}
		c.remark(Action, "Secret "+s.name, "%s", text)
		c.notes[len(c.notes)-1].Command = strings.Join(words, " \\\n  ")
	}
}

func (c *conversion) readCommand(from origin) string {
	path := "jsonpath={.data." + strings.ReplaceAll(from.key, ".", `\.`) + "}"
	command := kubectl(cmp.Or(from.namespace, c.old.namespace), "get", from.kind, from.name, "-o", path)
	if from.kind == "secret" {
		command += " | base64 -d"
	}
	return command
}

func kubectl(namespace string, arguments ...string) string {
	return shell.Command(slices.Concat([]string{"kubectl"}, namespaceFlag(namespace), arguments)...)
}

func namespaceFlag(namespace string) []string {
	if namespace == "" {
		return nil
	}
	return []string{"-n", namespace}
}
