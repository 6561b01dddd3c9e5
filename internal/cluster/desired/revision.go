package desired

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// Configuration is what the nodes read only when they start, and where it stands in the ConfigMap. Each revision has keys of its own: a
// pod that has not been replaced yet, and one of the last good revision, read what they were made for, whatever is wanted by now.
type Configuration struct {
	// Wanted is the revision that the spec means. Revision is the one that the nodes are to have: the last good one while the
	// wanted one is taken back.
	Wanted, Revision string
	TakenBack        bool
	// CanGoBack: the last good revision is another one, and still there.
	CanGoBack bool
	// Plugins is the list of plugins that the spec means, and Image its image.
	Plugins, Image string

	files files
	slot  string
	// others are further keys of the ConfigMap and the Secret, and base is the revision that has keys without a suffix if that is one of them.
	others map[string]string
	base   string
	// salt of the revisions that have lines of Secrets.
	salt string
}

// files that nodes read, by name.
type files map[string]string

// fileNames are all that there may be.
var fileNames = []string{keyConfig, keyPlugins, keyBegan, keyAdvanced, keyEnv, keyFlags, keySources, keySecretAdvanced, keySecretEnv}

// value of a line that Warren writes; "" if there is none.
func (f files) value(key string) string {
	_, rest, _ := strings.Cut(f[keyConfig], key+" = ")
	value, _, _ := strings.Cut(rest, "\n")
	return value
}

// hash changes when a running node would have to restart to see the files. Everybody may see it, so what comes from Secrets is salted.
func (f files) hash(salt string) string {
	text := f[keyConfig] + "\x00" + cmp.Or(f[keyBegan], f[keyPlugins])
	for _, name := range slices.Sorted(maps.Keys(f)) {
		switch name {
		case keyConfig, keyPlugins, keyBegan:
		case keySources, keySecretAdvanced, keySecretEnv:
			text += "\x00" + name + "\x00" + salted(salt, f[name])
		default:
			text += "\x00" + name + "\x00" + f[name]
		}
	}
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// PlanConfiguration answers which revision the nodes are to have, given what is there.
func PlanConfiguration(in Input, set *appsv1.StatefulSet, live map[object.Key]object.Object, pods []corev1.Pod) Configuration {
	there := storedConfig(in.Cluster, set, live)
	there.salt = cmp.Or(there.salt, in.Secrets.Salt)
	current, refused := there.current, ""
	if before := in.Cluster.Status.Configuration; before != nil {
		current, refused = cmp.Or(current, before.Revision), before.RestartsFor
	}
	want := in.Cluster.Spec.Nodes()
	awaitsScaleIn := in.nodes() > want && ShrinksTo(in.Cluster) != want
	awaitsScaleOut := in.nodes() > 0 && in.nodes() < want
	if awaitsScaleIn || awaitsScaleOut { // no node restarts for a number that may be refused
		has, _ := there.files(current)
		in.partitions = has.value(keyPartitions)
	}
	wanted := filesOf(in)
	out := Configuration{Plugins: strings.TrimSpace(wanted[keyPlugins]), Image: in.Image, salt: there.salt}
	out.files = there.joining(wanted, current, refused)
	out.Wanted = out.files.hash(there.salt)
	out.Revision = out.Wanted
	lastGood := ""
	if before := in.Cluster.Status.Configuration; before != nil {
		lastGood = before.LastGood
		good, found := there.files(lastGood)
		out.CanGoBack = found && lastGood != out.Wanted && memoryAllows(good, wanted)
		if out.CanGoBack && before.TakenBack.Is(out.Wanted, in.Image) {
			out.Revision, out.files, out.TakenBack = lastGood, good, true
		}
	}
	out.slot = there.slot(out.Revision)
	keep := []string{lastGood, there.current}
	for _, pod := range pods {
		keep = append(keep, RevisionOf(pod))
	}
	out.keep(there, keep, out.Plugins == refused)
	return out
}

// keep what there is of other revisions, that pods or a way back need. With refused, none has plugins that nodes could not enable: one that restarts
// by itself would fail by them.
func (c *Configuration) keep(there configStore, revisions []string, refused bool) {
	c.others = map[string]string{}
	for _, revision := range revisions {
		if revision == "" || revision == c.Revision {
			continue
		}
		slot := there.slot(revision)
		for _, name := range fileNames {
			text, found := there.data[name+slot]
			if began := there.data[keyBegan+slot]; refused && name == keyPlugins && began != "" {
				text = pluginsFile(pluginsIn(began))
			}
			if found {
				c.others[name+slot] = text
			}
		}
		if slot == "" {
			c.base = revision
		}
	}
}

// RevisionOf is the configuration that a pod was made for.
func RevisionOf(pod corev1.Pod) string { return pod.Annotations[annotationConfig] }

// memoryAllows: an older memory alarm must not be above that of the memory that nodes have now.
func memoryAllows(good, wanted files) bool {
	mark := func(f files) int64 {
		n, _ := strconv.ParseInt(f.value("vm_memory_high_watermark.absolute"), 10, 64)
		return n
	}
	return mark(good) <= mark(wanted)
}

// configStore is what the ConfigMap and the Secret have, and what the pods' template reads of it.
type configStore struct {
	data map[string]string
	salt string
	// base is the revision whose keys have no suffix.
	base string
	// current is the template's revision, currentSlot the suffix of its keys; exists tells whether there is a template.
	current, currentSlot string
	exists               bool
}

func storedConfig(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, live map[object.Key]object.Object) (out configStore) {
	if obj, ok := live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(c.Name)}].(*corev1.ConfigMap); ok && taken(c, obj) == "" {
		out.data, out.base = obj.Data, obj.Annotations[v1alpha1.AnnotationBaseConfig]
	}
	if obj, ok := live[object.Key{Kind: "Secret", Name: ConfigSecretName(c.Name)}].(*corev1.Secret); ok && taken(c, obj) == "" {
		out.salt = string(obj.Data[keySalt])
		if out.data != nil {
			out.data = withSecrets(out.data, obj)
		}
	}
	if set == nil || taken(c, set) != "" {
		return out
	}
	out.exists, out.current = true, set.Spec.Template.Annotations[annotationConfig]
	for _, volume := range set.Spec.Template.Spec.Volumes {
		if volume.Name != volumePlugins || volume.ConfigMap == nil {
			continue
		}
		for _, item := range volume.ConfigMap.Items {
			if item.Path == keyPlugins {
				out.currentSlot = strings.TrimPrefix(item.Key, keyPlugins)
			}
		}
	}
	if out.base == "" && out.currentSlot == "" {
		out.base = out.current
	}
	return out
}

// slot is the suffix of the keys of a revision.
func (s configStore) slot(revision string) string {
	own := "-" + revision
	_, hasBase := s.data[keyConfig]
	_, hasOwn := s.data[keyConfig+own]
	switch {
	case s.exists && revision == s.current:
		return s.currentSlot
	case s.base != "" && revision == s.base:
		return ""
	case !s.exists && s.base == "" && !hasOwn && (hasBase || s.data == nil): // the first one, or its StatefulSet is being made anew
		return ""
	}
	return own
}

// files of a revision, if they are there as they were.
func (s configStore) files(revision string) (files, bool) {
	out := files{}
	for _, name := range fileNames {
		if text, found := s.data[name+s.slot(revision)]; found {
			out[name] = text
		}
	}
	return out, revision != "" && out.hash(s.salt) == revision
}
