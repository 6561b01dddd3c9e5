package desired

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// keySalt of the Secret with what the sources hold.
const keySalt = "salt"

// Source is what a Secret or a ConfigMap that the spec names holds.
type Source struct {
	// Secret tells a Secret from a ConfigMap.
	Secret bool
	Name   string
	Found  bool
	Data   map[string]string
}

func (s Source) String() string {
	if s.Secret {
		return "Secret " + s.Name
	}
	return "ConfigMap " + s.Name
}

// Sources are the Secrets and ConfigMaps that configFrom, envFrom and advancedConfigFrom name, in their order.
type Sources struct{ Config, Env, Advanced []Source }

// Sourced is what the sources hold for the nodes.
type Sourced struct {
	// Lines of configFrom, in an order of their own.
	Lines []broker.ConfigLine
	// Env are the variables of envFrom.
	Env []v1alpha1.EnvironmentLine
	// Advanced is the text of advancedConfigFrom.
	Advanced string
}

// Read answers what the sources hold, and what of it must not be. No fault says anything of a value.
func (s Sources) Read(spec v1alpha1.WorkloadClusterSpec, c broker.Capabilities) (out Sourced, faults []string) {
	var env, advanced []string
	out.Lines, faults = SourceLines(spec, c, s.Config)
	out.Env, env = sourceVariables(spec, s.Env)
	out.Advanced, advanced = sourceAdvanced(c, s.Advanced)
	return out, slices.Concat(faults, env, advanced)
}

// variableName is what a variable of the environment may be called, as the schema has it for env.
var variableName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

func sourceVariables(spec v1alpha1.WorkloadClusterSpec, sources []Source) (lines []v1alpha1.EnvironmentLine, faults []string) {
	owners := map[string]string{}
	for _, line := range spec.Env {
		owners[line.Name] = "env"
	}
	for _, source := range sources {
		faultOf := broker.EnvironmentFault
		if source.Secret {
			faultOf = broker.SecretEnvironmentFault
		}
		for _, name := range slices.Sorted(maps.Keys(source.Data)) {
			fault := faultOf(name)
			switch other := owners[name]; {
			case !variableName.MatchString(name):
				fault = fmt.Sprintf("the key %q is not a valid variable name", name)
			case other != "":
				fault = fmt.Sprintf("%s is also set by %s: remove one of the two", name, other)
			}
			if fault != "" {
				faults = append(faults, fmt.Sprintf("envFrom: %s: %s", source, fault))
			}
			owners[name] = source.String()
			lines = append(lines, v1alpha1.EnvironmentLine{Name: name, Value: withoutLineBreak(source.Data[name])})
		}
	}
	return lines, faults
}

// sourceAdvanced is the text of the only source, if there is one.
func sourceAdvanced(c broker.Capabilities, sources []Source) (text string, faults []string) {
	for _, source := range sources {
		entry, err := source.entry(keyAdvanced)
		if err != nil {
			return "", []string{fmt.Sprintf("advancedConfigFrom: %s: %v", source, err)}
		}
		found := c.AdvancedFaults
		if source.Secret {
			found = c.SecretAdvancedFaults
		}
		for _, fault := range found(entry) {
			faults = append(faults, fmt.Sprintf("advancedConfigFrom: %s: %s", source, fault))
		}
		text = strings.TrimSpace(entry) + "\n"
	}
	return text, faults
}

// withoutLineBreak is a value without the line break with which most tools end a file.
func withoutLineBreak(value string) string { return strings.TrimRight(value, "\r\n") }

// entry is the one of a name or, without one, the only one.
func (s Source) entry(name string) (string, error) {
	text, found := s.Data[name]
	if !found && len(s.Data) != 1 {
		return "", fmt.Errorf("it has %d keys, and none is named %s", len(s.Data), name)
	}
	for _, only := range s.Data {
		if !found {
			text = only
		}
	}
	return text, nil
}

// definitionsEntry is the one that definitionsFrom takes where there are several.
const definitionsEntry = "definitions.json"

// Definitions are those that the source holds.
func (s Source) Definitions() (definitions.Document, error) {
	text, err := s.entry(definitionsEntry)
	if err != nil {
		return definitions.Document{}, err
	}
	return definitions.ParseForImport([]byte(text))
}

// ReadsSources tells whether something of sources is wanted, or pods are made with some.
func ReadsSources(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet) bool {
	if len(c.Spec.ConfigFrom)+len(c.Spec.EnvFrom) > 0 || c.Spec.AdvancedConfigFrom != nil {
		return true
	}
	if set == nil {
		return false
	}
	pod, name := set.Spec.Template.Spec, ConfigSecretName(c.Name)
	return slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool {
		return v.Projected != nil && slices.ContainsFunc(v.Projected.Sources, func(p corev1.VolumeProjection) bool {
			return p.Secret != nil && p.Secret.Name == name
		})
	}) || slices.ContainsFunc(pod.Containers, func(container corev1.Container) bool {
		return slices.ContainsFunc(container.Env, func(v corev1.EnvVar) bool {
			return v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil && v.ValueFrom.SecretKeyRef.Name == name
		})
	})
}

// SourceLines are the lines of rabbitmq.conf that the sources hold, one source for each of configFrom, in an order of their own. No fault
// says anything of a value.
func SourceLines(spec v1alpha1.WorkloadClusterSpec, c broker.Capabilities, sources []Source) (lines []broker.ConfigLine, faults []string) {
	owners := map[string]string{}
	for _, line := range spec.Config {
		owners[line.Key] = "config"
	}
	if spec.Connections != nil {
		for _, line := range tuning.Decide(spec).Lines {
			owners[line.Key], owners[laterNames[line.Key]] = "connections", "connections"
		}
	}
	for i, source := range sources {
		faultOf := c.ConfigFault
		if source.Secret {
			faultOf = c.SecretConfigFault
		}
		read, wrong := source.lines(c)
		read = slices.DeleteFunc(read, func(line broker.ConfigLine) bool {
			return Repeats(&v1alpha1.WorkloadCluster{Spec: spec}, line.Key, line.Value)
		})
		for _, line := range read {
			if fault := faultOf(line.Key, plugins(spec), spec.ConfigFrom[i].Unchecked); fault != "" {
				wrong = append(wrong, fault)
			}
			if fault := cmp.Or(tlsLineFault(spec.TLS, line.Key), c.ValueFault(line)); fault != "" {
				wrong = append(wrong, fault)
			}
			if other := owners[line.Key]; other != "" {
				wrong = append(wrong, fmt.Sprintf("%s is also set by %s: remove one of the two", line.Key, other))
			}
			owners[line.Key] = source.String()
		}
		for _, fault := range wrong {
			faults = append(faults, fmt.Sprintf("configFrom: %s: %s", source, fault))
		}
		lines = append(lines, read...)
	}
	slices.SortFunc(lines, func(a, b broker.ConfigLine) int { return strings.Compare(a.Key, b.Key) })
	return lines, faults
}

// lines of one source.
func (s Source) lines(c broker.Capabilities) (lines []broker.ConfigLine, faults []string) {
	for _, entry := range slices.Sorted(maps.Keys(s.Data)) {
		if strings.HasSuffix(entry, ".conf") {
			read, wrong := configText(entry, s.Data[entry])
			lines, faults = append(lines, read...), append(faults, wrong...)
			continue
		}
		text, fault := c.ConfigText(entry, withoutLineBreak(s.Data[entry]))
		switch {
		case fault != "":
			faults = append(faults, fault)
		case strings.TrimSpace(text) == "":
			faults = append(faults, entry+" has no value")
		default:
			lines = append(lines, broker.ConfigLine{Key: entry, Value: text})
		}
	}
	return lines, faults
}

// configKey is what a key may look like. What does not is not shown either: it may be a value that stands in the wrong place.
var configKey = regexp.MustCompile(`^[A-Za-z0-9_]+(\.([A-Za-z0-9_-]|\\.)+)*$`)

// configText reads lines as they stand in rabbitmq.conf: their values are taken as they are, with quotes and comments.
func configText(entry, text string) (lines []broker.ConfigLine, faults []string) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		key, value, _ := strings.Cut(line, "=")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		if !configKey.MatchString(key) || value == "" || strings.HasPrefix(value, "#") {
			faults = append(faults, fmt.Sprintf("line %d of %s is not of the form key = value", number, entry))
			continue
		}
		lines = append(lines, broker.ConfigLine{Key: key, Value: value})
	}
	return lines, faults
}

// without are the lines that no further one replaces.
func without(lines, further []broker.ConfigLine) []broker.ConfigLine {
	return slices.DeleteFunc(lines, func(own broker.ConfigLine) bool {
		return slices.ContainsFunc(further, func(line broker.ConfigLine) bool { return line.Key == own.Key })
	})
}

// salted is a hash from which nobody guesses a password who does not have the salt.
func salted(salt, text string) string {
	sum := hmac.New(sha256.New, []byte(salt))
	sum.Write([]byte(text))
	return hex.EncodeToString(sum.Sum(nil))
}

func ofSecret(key string) bool {
	return slices.ContainsFunc([]string{keySources, keySecretAdvanced, keySecretEnv}, func(name string) bool { return strings.HasPrefix(key, name) })
}

// variableKey is where the Secret has a variable of a revision by itself, as a container wants it.
func variableKey(name, slot string) string { return "env." + name + slot }

// stored is what the ConfigMap is to have of the revisions or, with secret, the Secret.
func (c Configuration) stored(secret bool) map[string]string {
	out := map[string]string{}
	for name, text := range c.files {
		out[name+c.slot] = text
	}
	maps.Copy(out, c.others)
	maps.DeleteFunc(out, func(key, _ string) bool { return ofSecret(key) != secret })
	return out
}

// HasSources tells whether the wanted configuration has something of sources.
func (c Configuration) HasSources() bool {
	return c.files[keySources]+c.files[keySecretAdvanced]+c.files[keySecretEnv] != ""
}

// configSecret is nil when no revision has something of sources.
func configSecret(in Input) *corev1.Secret {
	stored := in.Configuration.stored(true)
	if len(stored) == 0 {
		return nil
	}
	data := maps.Clone(stored)
	data[keySalt] = in.Configuration.salt
	for key, text := range stored {
		if slot, found := strings.CutPrefix(key, keySecretEnv); found {
			for _, line := range environmentLines(text) {
				data[variableKey(line.Name, slot)] = line.Value
			}
		}
	}
	return secret(meta(in, ConfigSecretName(in.Cluster.Name)), data)
}

// withSecrets is data with what a Secret has of revisions.
func withSecrets(data map[string]string, object *corev1.Secret) map[string]string {
	out := maps.Clone(data)
	for key, text := range object.Data {
		if ofSecret(key) {
			out[key] = string(text)
		}
	}
	return out
}

func sourcesProjection(in Input) []corev1.VolumeProjection {
	var items []corev1.KeyToPath
	for _, file := range []struct{ key, path string }{{keySources, keySources}, {keySecretAdvanced, keyAdvanced}} {
		if in.Configuration.files[file.key] != "" {
			items = append(items, corev1.KeyToPath{Key: file.key + in.Configuration.slot, Path: file.path})
		}
	}
	if len(items) == 0 {
		return nil
	}
	return []corev1.VolumeProjection{{Secret: &corev1.SecretProjection{
		LocalObjectReference: corev1.LocalObjectReference{Name: ConfigSecretName(in.Cluster.Name)},
		Items:                items,
	}}}
}
