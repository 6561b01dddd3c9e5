package suggest

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Manifest is the suggestion as a ClusterSplit in YAML, with comments for the person who edits it.
func (s Suggestion) Manifest() []byte {
	out := &bytes.Buffer{}
	fmt.Fprintf(out, `# Suggested by warren plan --suggest. Review the classes and the size of each target before you apply it.
# %s
%s
apiVersion: %s
kind: ClusterSplit
metadata:
  name: split
spec:
  source:
    connectionSecretRef:
      name: source-rabbitmq # a Secret with managementUri, username and password
  classes: # a queue belongs to the first class that matches
`, strings.ReplaceAll(printable.Line(s.Basis), ". ", ".\n# "), s.Targets.comment(), v1alpha1.GroupVersion)
	for _, c := range s.Classes {
		fmt.Fprintf(out, "    - name: %s # %s%s\n", plain(c.Name), split.Counted(c.Queues, "queues"), c.Size.comment())
		if len(c.Reasons) > 0 {
			fmt.Fprintf(out, "      # Kept together by %s.\n", strings.Join(c.Reasons, ", "))
		}
		list(out, "      ", "vhosts", c.VHosts, strconv.Quote)
		list(out, "      ", "queues", c.Patterns, singleQuoted)
		if !s.Targets.Upgraded {
			fmt.Fprintln(out, "      queueType: Classic # classic queues stay classic, and quorum queues stay quorum")
		}
		fmt.Fprintf(out, "      service: true # point its applications at the Service split-%s\n", c.Name)
		fmt.Fprintf(out, "      target:\n        template:\n%s", s.template(c.Size))
	}
	if len(s.SharedQueues) > 0 {
		fmt.Fprintln(out, "  # Several classes dead-letter to these queues, so every cluster gets a copy.")
	}
	list(out, "  ", "sharedQueues", s.SharedQueues, singleQuoted)
	out.WriteString(s.later())
	return out.Bytes()
}

// template has the plugins that ship with RabbitMQ, and a comment for the others.
func (s Suggestion) template(size *Size) string {
	const indent = "          "
	shipped, others := s.pluginsOf(s.Targets.Capabilities)
	comments := ""
	for _, name := range others {
		comments += fmt.Sprintf("%s# Add an image that contains %s, and uncheckedPlugins: [%[2]s].\n", indent, name)
	}

	plugins := ""
	if shipped != nil {
		plugins = ", plugins: [" + strings.Join(shipped, ", ") + "]"
	}
	return fmt.Sprintf("%s%sspec: {replicas: %d, version: %q%s%s}\n", comments, indent,
		s.Targets.Nodes, s.Targets.Capabilities.Version.Line(), size.fields(), plugins)
}

// pluginsOf divides the plugins by whether they ship with a version.
func (s Suggestion) pluginsOf(version broker.Capabilities) (shipped, others []string) {
	for _, name := range s.Plugins {
		if version.PluginFault(name) == "" {
			shipped = append(shipped, name)
		} else {
			others = append(others, name)
		}
	}
	return shipped, others
}

func list(out *bytes.Buffer, indent, key string, items []string, quoted func(string) string) {
	if len(items) > 0 {
		fmt.Fprintf(out, "%s%s:\n", indent, key)
	}
	for _, item := range items {
		fmt.Fprintf(out, "%s  - %s\n", indent, quoted(item))
	}
}

// singleQuoted keeps the backslashes of a pattern readable. Patterns have only printable characters.
func singleQuoted(pattern string) string { return "'" + strings.ReplaceAll(pattern, "'", "''") + "'" }

// plain quotes a class name only if YAML would not read it as a string.
func plain(name string) string {
	if slices.Contains([]string{"y", "n", "yes", "no", "on", "off", "true", "false", "null"}, name) {
		return strconv.Quote(name)
	}
	return name
}
