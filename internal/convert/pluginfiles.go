package convert

import (
	"path"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const downloadImage = "curlimages/curl:8.18.0"

// plainURL has no user, query or anything else that could be a credential.
var plainURL = regexp.MustCompile(`^https?://[\w.-]+(:\d+)?/[\w./%+~-]+\.ez$`)

// downloadPlugins turns a chart's list of URLs, or a string of them, into an init container. The other init containers must have been
// carried before.
func (c *conversion) downloadPlugins(list *node) {
	const name, directory = "download-plugins", "/plugins"
	if c.templated(list) {
		c.note(NotCarried, list, noHelm)
		return
	}
	for _, word := range strings.FieldsFunc(list.text(), func(r rune) bool { return strings.ContainsRune(",; \t\r\n", r) }) {
		list.part("a URL", word)
	}
	var urls []string
	for _, n := range list.list() {
		if !plainURL.MatchString(n.text()) || c.passwords.in(n.text()) {
			c.note(NotCarried, n, "it is not a plain URL of an .ez file, and may contain a password. %s", noPlugins)
			continue
		}
		urls = append(urls, n.text())
		c.carry("spec.pod.initContainers and spec.pluginsFrom", n)
	}
	if len(urls) == 0 {
		return
	}
	size := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("64Mi")}
	pod := &c.spec.Pod
	pod.Volumes = append(pod.Volumes, v1alpha1.ExtraVolume{Name: name, EmptyDir: &corev1.EmptyDirVolumeSource{}})
	pod.InitContainers = append(pod.InitContainers, v1alpha1.ExtraContainer{
		Name: name, Image: downloadImage, Command: []string{"curl", "-fsSL", "--fail-early", "--output-dir", directory, "--remote-name-all"}, Args: urls,
		Resources:    corev1.ResourceRequirements{Requests: size, Limits: size},
		VolumeMounts: []v1alpha1.ExtraMount{{Name: name, MountPath: directory}},
	})
	c.spec.PluginsFrom = append(c.spec.PluginsFrom, v1alpha1.PluginSource{Volume: name})
	c.remark(Action, "community plugins", "an init container with the image %s downloads them at every start of a pod: "+
		"check that spec.uncheckedPlugins names each, and that each is built for RabbitMQ %s", downloadImage, c.can.Version.Line())
}

// pluginDirectories turns the mounted directories of RABBITMQ_PLUGINS_DIR into spec.pluginsFrom.
func (c *conversion) pluginDirectories() {
	c.variables = slices.DeleteFunc(c.variables, func(v envVar) bool {
		if v.name != "RABBITMQ_PLUGINS_DIR" || v.value == "" {
			return false
		}
		complete := true
		for directory := range strings.SplitSeq(v.value, ":") {
			directory = path.Clean(directory)
			switch mount := c.mountOf(directory); {
			case directory == "/opt/rabbitmq/plugins":
			case mount == nil:
				complete = false
			default:
				inside := path.Join("/", mount.SubPath, strings.TrimPrefix(directory, path.Clean(mount.MountPath)))
				c.spec.PluginsFrom = append(c.spec.PluginsFrom, v1alpha1.PluginSource{Volume: mount.Name, Path: inside})
			}
		}
		if complete {
			c.carryVariable("spec.pluginsFrom", v.from)
		} else {
			c.note(Changed, v.from, "only the directories on the pod's volumes become spec.pluginsFrom: add the others there")
		}
		return true
	})
}
