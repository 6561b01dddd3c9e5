package cli

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/convert"
)

var operatorAPI = schema.GroupVersion{Group: "rabbitmq.com", Version: "v1beta1"}

// topologyKinds are all that refer to a cluster, so that the report can list those that are not converted.
var topologyKinds = []string{
	"Policy", "OperatorPolicy", "Vhost", "User", "Permission", "TopicPermission", "Queue", "Exchange", "Binding", "Shovel", "Federation",
}

// readFromCluster reads a RabbitmqCluster with its topology objects, or else a Helm release. It completes the options with what it finds.
func readFromCluster(ctx context.Context, f *convertFlags, warnings io.Writer) ([]convert.Document, error) {
	rules, overrides := clientcmd.NewDefaultClientConfigLoadingRules(), &clientcmd.ConfigOverrides{CurrentContext: f.context}
	rules.ExplicitPath, overrides.Context.Namespace = f.kubeconfig, f.Namespace
	kubeconfig := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides)
	config, err := kubeconfig.ClientConfig()
	if err != nil {
		return nil, err
	}
	if f.Namespace, _, err = kubeconfig.Namespace(); err != nil {
		return nil, err
	}
	config.Timeout, config.QPS = time.Minute, -1
	api, err := client.New(config, client.Options{})
	if err != nil {
		return nil, err
	}
	cluster := &unstructured.Unstructured{}
	cluster.SetGroupVersionKind(operatorAPI.WithKind("RabbitmqCluster"))
	switch err := api.Get(ctx, client.ObjectKey{Namespace: f.Namespace, Name: f.fromCluster}, cluster); {
	case meta.IsNoMatchError(err), apierrors.IsNotFound(err):
		return readRelease(ctx, api, f)
	case apierrors.IsForbidden(err): // a user of the chart needs no permission for the operator's objects
		if documents, releaseErr := readRelease(ctx, api, f); releaseErr == nil {
			return documents, nil
		}
		return nil, err
	case err != nil:
		return nil, err
	}
	objects, err := readTopology(ctx, api, cluster, warnings)
	if err != nil {
		return nil, err
	}
	var out []convert.Document
	for _, object := range append([]unstructured.Unstructured{*cluster}, objects...) {
		text, err := object.MarshalJSON()
		if err != nil {
			return nil, err
		}
		out = append(out, convert.Document{File: object.GetKind() + " " + object.GetName(), JSON: text})
	}
	return out, nil
}

// readTopology lists the objects that refer to a cluster, in all namespaces if the user may.
func readTopology(ctx context.Context, api client.Reader, cluster client.Object, warnings io.Writer) ([]unstructured.Unstructured, error) {
	var out []unstructured.Unstructured
	for _, kind := range topologyKinds {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(operatorAPI.WithKind(kind + "List"))
		err := api.List(ctx, list)
		if apierrors.IsForbidden(err) {
			fmt.Fprintf(warnings, "warning: no permission to list %s objects in all namespaces: reading only %s\n",
				kind, cluster.GetNamespace())
			err = api.List(ctx, list, client.InNamespace(cluster.GetNamespace()))
		}
		if err != nil && !meta.IsNoMatchError(err) {
			return nil, err
		}
		for _, object := range list.Items {
			name, _, _ := unstructured.NestedString(object.Object, "spec", "rabbitmqClusterReference", "name")
			namespace, _, _ := unstructured.NestedString(object.Object, "spec", "rabbitmqClusterReference", "namespace")
			if name == cluster.GetName() && cmp.Or(namespace, object.GetNamespace()) == cluster.GetNamespace() {
				out = append(out, object)
			}
		}
	}
	return out, nil
}

// helmRelease is the part of Helm's record of a release that a conversion needs.
type helmRelease struct {
	Version int                        `json:"version"`
	Config  map[string]json.RawMessage `json:"config"`
	Chart   struct {
		Metadata struct {
			Name       string `json:"name"`
			AppVersion string `json:"appVersion"`
		} `json:"metadata"`
		Values json.RawMessage `json:"values"`
	} `json:"chart"`
}

func readRelease(ctx context.Context, api client.Reader, f *convertFlags) ([]convert.Document, error) {
	var secrets corev1.SecretList
	deployed := client.MatchingLabels{"owner": "helm", "name": f.fromCluster, "status": "deployed"}
	if err := api.List(ctx, &secrets, client.InNamespace(f.Namespace), deployed); err != nil {
		return nil, fmt.Errorf("namespace %s has no RabbitmqCluster %s, and Helm's releases cannot be read: %w",
			f.Namespace, f.fromCluster, err)
	}
	var newest helmRelease
	for _, secret := range secrets.Items {
		var release helmRelease
		text, err := base64.StdEncoding.DecodeString(string(secret.Data["release"]))
		if err == nil {
			text, err = textfile.Decode(text, textfile.MaxManifestBytes)
		}
		if err != nil || json.Unmarshal(text, &release) != nil {
			return nil, fmt.Errorf("Secret %s is not a Helm release of at most 16 MiB: pass the output of helm get values", secret.Name)
		}
		if release.Version >= newest.Version {
			newest = release
		}
	}
	switch {
	case len(secrets.Items) == 0:
		return nil, fmt.Errorf("namespace %s has no RabbitmqCluster and no deployed Helm release named %s", f.Namespace, f.fromCluster)
	case newest.Chart.Metadata.Name != "rabbitmq":
		return nil, fmt.Errorf("release %s is of the chart %q: if RabbitMQ is a dependency of it, pass the output of helm get values --all",
			f.fromCluster, newest.Chart.Metadata.Name)
	}
	f.Release, f.AppVersion = f.fromCluster, newest.Chart.Metadata.AppVersion
	if convert.DetectChart(newest.Chart.Values) != "" { // and not a parent chart of the same name
		f.ValuesKey = cmp.Or(f.ValuesKey, convert.TopLevel)
	}
	f.Chart = cmp.Or(f.Chart, convert.DetectChart(newest.Chart.Values))
	values, err := json.Marshal(newest.Config)
	return []convert.Document{{File: "release " + f.fromCluster, JSON: values}}, err
}
