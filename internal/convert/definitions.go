package convert

import (
	"path"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// definitionsKeys name the file that a node imports at boot.
var definitionsKeys = []string{"load_definitions", "management.load_definitions", "definitions.local.path", "definitions.https.url"}

// definitionsFile returns the file that the lines read so far import, or "".
func (c *conversion) definitionsFile() string {
	for _, l := range slices.Backward(c.lines) {
		if slices.Contains(definitionsKeys, l.key) {
			return l.plain()
		}
	}
	return ""
}

// applyDefinitions turns an import at boot into spec.definitionsFrom. As a line it would keep RabbitMQ from creating the administrator.
func (c *conversion) applyDefinitions() {
	for _, key := range definitionsKeys {
		l := c.takeLine(key)
		if l.from == nil {
			continue
		}
		if c.spec.DefinitionsFrom == nil {
			c.definitionsFrom(c.mountedFile(l.plain(), l.from), true)
		}
		c.carry("spec.definitionsFrom", l.from)
	}
	c.lines = slices.DeleteFunc(c.lines, func(l line) bool {
		outcome := NotCarried
		if c.spec.DefinitionsFrom != nil {
			outcome = Redundant
		}
		if strings.HasPrefix(l.key, "definitions.") {
			c.note(outcome, l.from, "Warren imports definitions itself, from spec.definitionsFrom")
		}
		return strings.HasPrefix(l.key, "definitions.")
	})
}

// definitionsFrom references the object that has the definitions if it outlives the old cluster, and otherwise a copy.
func (c *conversion) definitionsFrom(from origin, outlives bool) {
	reference := &v1alpha1.LocalReference{Name: from.name}
	switch {
	case !outlives || from.kind == "":
		reference.Name = c.store("definitions", "definitions.json", from)
		c.spec.DefinitionsFrom = &v1alpha1.DefinitionsSource{SecretRef: reference}
	case from.kind == "secret":
		c.spec.DefinitionsFrom = &v1alpha1.DefinitionsSource{SecretRef: reference}
	default:
		c.spec.DefinitionsFrom = &v1alpha1.DefinitionsSource{ConfigMapRef: reference}
	}
	c.remark(Changed, "definitions", "Warren keeps the definitions of %s applied instead of importing them at boot. "+
		"It reads the entry definitions.json, or the only entry. "+
		"Shovels and federation links in it start on the new cluster at once", reference.Name)
}

// mountOf is the carried mount that has a path, or nil.
func (c *conversion) mountOf(file string) *v1alpha1.ExtraMount {
	for i, m := range c.spec.Pod.VolumeMounts {
		if strings.HasPrefix(path.Clean(file)+"/", path.Clean(m.MountPath)+"/") {
			return &c.spec.Pod.VolumeMounts[i]
		}
	}
	return nil
}

// mountedFile finds the Secret or ConfigMap behind a path.
func (c *conversion) mountedFile(file string, from *node) origin {
	if m := c.mountOf(file); m != nil {
		for _, v := range c.spec.Pod.Volumes {
			switch {
			case v.Name == m.Name && v.Secret != nil:
				return fromSecret(v.Secret.SecretName, path.Base(file))
			case v.Name == m.Name && v.ConfigMap != nil:
				return origin{kind: "configmap", name: v.ConfigMap.Name, key: path.Base(file)}
			}
		}
	}
	return origin{manual: "the definitions that " + from.path + " refers to"}
}
