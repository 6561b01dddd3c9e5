package desired

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/kube/object"
)

// keyBegan is the list of plugins that a revision began with, when running nodes have enabled others since. The revision is named by it. No
// pod reads it.
const keyBegan = "enabled_plugins.began"

func pluginsFile(names []string) string { return fmt.Sprintf("[%s].\n", strings.Join(names, ",")) }

// pluginsIn are the names in a file of plugins.
func pluginsIn(text string) []string {
	first, _, _ := strings.Cut(text, "\n")
	return strings.FieldsFunc(first, func(r rune) bool { return strings.ContainsRune("[],. ", r) })
}

// beyond are the names that former does not have.
func beyond(names, former []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(former, name) })
}

func (f files) besidesPlugins() files {
	out := maps.Clone(f)
	delete(out, keyPlugins)
	delete(out, keyBegan)
	return out
}

// joining has the wanted files belong to revision, which nodes have, if they only have further plugins: nodes enable those while they run.
// refused are plugins with which that has failed, so that nodes restart for them.
func (s configStore) joining(wanted files, revision, refused string) files {
	out := maps.Clone(wanted)
	is, found := s.files(revision)
	if found && strings.TrimSpace(wanted[keyPlugins]) != refused && maps.Equal(is.besidesPlugins(), wanted.besidesPlugins()) &&
		len(beyond(pluginsIn(is[keyPlugins]), pluginsIn(wanted[keyPlugins]))) == 0 {
		if began := cmp.Or(is[keyBegan], is[keyPlugins]); began != wanted[keyPlugins] {
			out[keyBegan] = began
		}
		return out
	}
	// Nodes of the revision that these files would be may have enabled further plugins. To be rid of them they restart, and for that it needs
	// another name.
	name := wanted.hash(s.salt)
	if was, found := s.files(name); found && was[keyBegan] != "" {
		out[keyBegan] = wanted[keyPlugins] + "after " + name + "\n"
	}
	return out
}

// Enabling are the plugins that the nodes' revision did not begin with: running nodes enable them.
func (c Configuration) Enabling() []string {
	if c.files[keyBegan] == "" {
		return nil
	}
	return beyond(pluginsIn(c.files[keyPlugins]), pluginsIn(c.files[keyBegan]))
}

// HurryPlugins are the changes of pods by which their kubelets show them a changed list of plugins at once, and not within a minute or two.
func HurryPlugins(pods []corev1.Pod, c Configuration) []object.Edit {
	list := strings.Join(c.Enabling(), ",")
	var edits []object.Edit
	for i := range pods {
		if !pods[i].DeletionTimestamp.IsZero() || pods[i].Annotations[annotationPlugins] == list {
			continue
		}
		after := pods[i].DeepCopy()
		after.Annotations = with(after.Annotations, map[string]string{annotationPlugins: list})
		edits = append(edits, object.Edit{Before: &pods[i], After: after})
	}
	return edits
}

// PluginsRefused is in what the Job of EnablePlugins says when a node could not start a plugin. Without it the Job failed for something else.
const PluginsRefused = "could not start its plugins"

// EnablePlugins has nodes start the plugins that their files have and they do not run, one node after the other, up to the first that cannot.
func EnablePlugins(nodes []string, c Configuration) Action {
	script := nodeops.EnablePlugins(PluginsRefused)
	action := Action{Name: "plugins"}
	for _, node := range nodes {
		action.Commands = append(action.Commands, []string{"/bin/sh", "-ec", script, node, c.Revision + " " + strings.Join(c.Enabling(), " ")})
	}
	return action
}
