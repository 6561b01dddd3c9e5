package convert

import (
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

var releaseKey = regexp.MustCompile(`(^|\.)(helm\.sh|argoproj\.io|fluxcd\.io)/|^checksum/|^app\.kubernetes\.io/version$`)

// ownLabel rejects the labels by which Warren finds its objects, and those of the old release.
func ownLabel(key string) string {
	if strings.HasPrefix(key, "rabbitmq.warren.dev/") ||
		slices.Contains([]string{labelName, labelInstance, labelComponent, "app.kubernetes.io/managed-by"}, key) {
		return "Warren sets this label"
	}
	if releaseKey.MatchString(key) {
		return "it describes the old release, or belongs to a deployment tool"
	}
	return ""
}

func (c *conversion) podMetadata(labels, annotations *node) {
	c.stringMap(&c.spec.Pod.Labels, labels, "spec.pod.labels", ownLabel)
	c.stringMap(&c.spec.Pod.Annotations, annotations, "spec.pod.annotations", ownLabel)
}

// pullSecrets carries a list of names, or of objects with a name.
func (c *conversion) pullSecrets(list *node) {
	for _, item := range list.list() {
		if item.fields != nil {
			item = item.get("name")
		}
		reference := corev1.LocalObjectReference{Name: c.name(item, "spec.pod.imagePullSecrets")}
		if reference.Name != "" && !slices.Contains(c.spec.Pod.ImagePullSecrets, reference) {
			c.spec.Pod.ImagePullSecrets = append(c.spec.Pod.ImagePullSecrets, reference)
		}
	}
}

var volumeTypes = []string{"configMap", "secret", "emptyDir", "persistentVolumeClaim", "csi"}

// ownVolumes are the names in Warren's pods. A user's volume with one of them gets a suffix.
var ownVolumes = []string{"data", "home", "config", "plugins", "erlang-cookie", "tmp", "certificate", "authorities"}

func volumeName(old string) string {
	if slices.Contains(ownVolumes, old) {
		return old + "-extra"
	}
	return old
}

func (c *conversion) volumes(list *node) {
	for _, item := range list.list() {
		if !slices.ContainsFunc(volumeTypes, func(kind string) bool { return item.field(kind) != nil }) {
			c.note(NotCarried, item, "spec.pod.volumes takes only these types: %s", strings.Join(volumeTypes, ", "))
		} else if volume, ok := decode[v1alpha1.ExtraVolume](c, item, "spec.pod.volumes"); ok {
			volume.Name = volumeName(volume.Name)
			c.spec.Pod.Volumes = append(c.spec.Pod.Volumes, volume)
			if claim := volume.PersistentVolumeClaim; claim != nil && !claim.ReadOnly && c.spec.Adopt == nil {
				claim.ClaimName = c.cluster.Name + "-" + volume.Name
				c.remark(Action, "PersistentVolumeClaim "+claim.ClaimName, "create it for the volume %s: the old pods still write to theirs", volume.Name)
			}
		}
	}
}

// configPaths are where RabbitMQ reads its settings.
var configPaths = []string{"/etc/rabbitmq/conf.d/", "/etc/rabbitmq/rabbitmq.conf/", "/etc/rabbitmq/advanced.config/", "/etc/rabbitmq/enabled_plugins/"}

// mounts carries the mounts of carried volumes. Those of RabbitMQ's container must leave the image's and Warren's directories alone.
func (c *conversion) mounts(list *node, to string, rabbitmq bool) (out []v1alpha1.ExtraMount) {
	for _, item := range list.list() {
		name, directory := volumeName(item.get("name").text()), item.get("mountPath").text()+"/"
		inside := func(own string) bool { return strings.HasPrefix(directory, own) }
		switch {
		case rabbitmq && slices.ContainsFunc(configPaths, inside):
			c.unread(item, "Warren manages this path: pass the file in place of this mount, or reference it with spec.configFrom or "+
				"spec.advancedConfigFrom")
		case !slices.ContainsFunc(c.spec.Pod.Volumes, func(v v1alpha1.ExtraVolume) bool { return v.Name == name }):
			c.note(NotCarried, item, "the new pods do not have this volume")
		case rabbitmq && inside("/var/lib/rabbitmq/"):
			c.note(NotCarried, item, "Warren manages this path")
		default:
			if mount, ok := decode[v1alpha1.ExtraMount](c, item, to); ok {
				mount.Name = name
				out = append(out, mount)
			}
		}
	}
	return out
}

func (c *conversion) rabbitMounts(list *node) {
	c.spec.Pod.VolumeMounts = append(c.spec.Pod.VolumeMounts, c.mounts(list, "spec.pod.volumeMounts", true)...)
}

// containers carries sidecars or init containers. The volumes must have been carried before.
func (c *conversion) containers(items []*node, to string) (out []v1alpha1.ExtraContainer) {
	for _, item := range items {
		if why := c.containerFault(item); why != "" {
			c.note(NotCarried, item, "%s", why)
		} else if container, ok := c.container(item, to); ok {
			out = append(out, container)
			c.remark(Changed, "container "+container.Name, "it has no capabilities, and runs as RabbitMQ's user unless it names another than root")
		}
	}
	return out
}

func (c *conversion) containerFault(item *node) string {
	var words []string
	for _, word := range slices.Concat(item.get("command").list(), item.get("args").list()) {
		words = append(words, word.text())
	}
	switch {
	case !item.get("image").set():
		return "it has no image, and is not the container named rabbitmq"
	case item.has(c.templated):
		return noHelm
	case item.get("restartPolicy").set():
		return "an init container that keeps running would block the pod: add it to spec.pod.containers"
	case c.passwords.secretArguments(words):
		return looksSecret
	}
	return c.hazard(&node{items: []*node{item.get("command"), item.get("args"), item.get("ports"), item.get("volumeMounts")}})
}

func (c *conversion) container(item *node, to string) (v1alpha1.ExtraContainer, bool) {
	plain := &node{source: item.source, path: item.path, fields: map[string]*node{}}
	for _, key := range []string{"name", "image", "command", "args", "ports", "resources"} {
		if field := item.field(key); field != nil {
			plain.fields[key] = field
		}
	}
	out, ok := decode[v1alpha1.ExtraContainer](c, plain, to)
	if !ok {
		c.note(NotCarried, item, "the container has a field that cannot be carried over")
		return out, false
	}
	c.sidecarSettings(item, &out, to)
	out.VolumeMounts = c.mounts(item.get("volumeMounts"), to, false)
	for _, v := range item.get("env").list() {
		name := v.get("name").text()
		if !c.passwords.secretVariable(name, v.get("value").text()) {
			out.Env = append(out.Env, decodeList[corev1.EnvVar](c, &node{items: []*node{v}}, to)...)
			continue
		}
		key := out.Name + "." + name
		secret := corev1.LocalObjectReference{Name: c.store("sidecars", key, valueOf(v))}
		reference := &corev1.SecretKeySelector{LocalObjectReference: secret, Key: key}
		out.Env = append(out.Env, corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: reference}})
		c.carryVariable(to+", with the value in Secret "+secret.Name, v)
	}
	return out, true
}
