//go:build broker

package convert_test

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/convert"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/kube/stored/validation"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/cluster"
	"github.com/warren-mq/warren/test/golden"
)

const (
	fixtures = "../../internal/convert/testdata"
	crds     = "../../config/crd/rabbitmq.warren.dev_"
)

var directories = []string{fixtures}

func init() {
	flag.Func("inputs", "absolute path of a directory with additional inputs, one in each .yaml or .conf file; repeatable",
		func(directory string) error {
			directories = append(directories, directory)
			return nil
		})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestTheOutputBoots(t *testing.T) {
	count := 0
	for _, directory := range directories {
		before := count
		must(t, filepath.WalkDir(directory, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !slices.Contains([]string{".yaml", ".yml", ".conf"}, filepath.Ext(file)) {
				return err
			}
			count++
			name := fmt.Sprintf("convert-%d-%d", os.Getpid(), count)
			t.Run(filepath.Base(directory)+strings.TrimPrefix(file, filepath.Clean(directory)), func(t *testing.T) {
				t.Parallel()
				boot(t, name, file, directory == fixtures)
			})
			return nil
		}))
		if count == before {
			t.Errorf("%s has no input", directory)
		}
	}
}

func boot(t *testing.T, name, file string, own bool) {
	old := readInstallation(t, file)
	result, c := old.converted(t, "")
	if strings.HasPrefix(cmp.Or(c.Spec.Version, c.Spec.Image[strings.LastIndex(c.Spec.Image, ":")+1:]), "3.11") {
		t.Log("no package of RabbitMQ 3.11 is available: converting for 3.12")
		result, c = old.converted(t, "3.12")
	}
	switch {
	case result.Blocked() && own:
		t.Fatal(result.Report(false))
	case result.Blocked():
		t.Skip("the command reports a blocker: ", result.Notes[slices.IndexFunc(result.Notes, isBlocker)].Text)
	}
	p := render(t, c, old.follow(t, result))
	node, err := brokers.Start(p.series, name, "--pod", p.write(t))
	t.Cleanup(func() { must(t, node.Stop()) })
	must(t, err)
	address, err := url.Parse(node.Management)
	must(t, err)
	login := p.admin // of an input that has no credentials
	if c.Spec.Admin != nil {
		login = old.login
	}
	err = cluster.WaitEvery(t.Context(), 2*time.Second, 5*time.Minute, func(context.Context) (string, error) {
		missing := errors.Join(p.logIn(t.Context(), address.Hostname(), login), p.serves(address.Hostname()))
		if missing == nil {
			return "", nil
		}
		if _, ended := node.Run("true"); ended != nil {
			t.Fatalf("the node has ended:\n%s", excerpt(node))
		}
		return missing.Error(), nil
	})
	if err != nil {
		t.Fatalf("%v\n%s", err, excerpt(node))
	}
	t.Logf("%s logs in on RabbitMQ %s", login.Username, node.Version)

	old.keepsPromises(t, node)
	p.connectsAsPublished(t, address.Hostname())
	if strings.Contains(old.text, "= EXTERNAL") && own {
		p.admitsCertificates(t, node, address.Hostname())
	}
}

func isBlocker(n convert.Note) bool { return n.Outcome == convert.Blocker }

// excerpt is the log of a node from its first error on, or else its end.
func excerpt(node *brokers.Broker) string {
	text, err := os.ReadFile(filepath.Join(node.Dir, "log"))
	if err != nil {
		return err.Error()
	}
	const size = 3000
	start := strings.Index(string(text), "[error]")
	if start < 0 {
		start = max(0, len(text)-size)
	}
	return string(text[start:min(start+size, len(text))])
}

// converted returns the result, and its WorkloadCluster with one node, as the API server stores it.
func (old installation) converted(t *testing.T, version string) (convert.Result, *v1alpha1.WorkloadCluster) {
	result, err := convert.Convert(old.documents, convert.Options{Namespace: "old", Version: version, Admit: admit})
	must(t, err)
	text, err := result.Manifests()
	must(t, err)
	manifests, err := textfile.Manifests(text)
	must(t, err)
	c := &v1alpha1.WorkloadCluster{}
	golden.Stored(t, manifests[0].JSON, crds+"workloadclusters.yaml", c)
	c.Spec.Replicas = new(int32(1))
	return result, c
}

// validators are kept, because compiling the rules of a Kind takes far longer than a conversion.
var (
	validators = map[string]*validation.Validator{}
	validating sync.Mutex
)

func admit(resource string, manifest []byte, into any) error {
	validating.Lock()
	defer validating.Unlock()
	if validators[resource] == nil {
		text, err := os.ReadFile(crds + resource + ".yaml")
		schema, invalid := stored.SchemaOf(text)
		if err = cmp.Or(err, invalid); err == nil {
			validators[resource], err = validation.New(schema)
		}
		if err != nil {
			return err
		}
	}
	return validators[resource].Decode(context.Background(), manifest, into)
}

// logIn uses the management API and AMQP from outside the pod, as the operator and applications do.
func (p pod) logIn(ctx context.Context, host string, login desired.Login) error {
	api := url.URL{Scheme: "http", Host: fmt.Sprint(host, ":", desired.PortManagement)}
	messaging := url.URL{Scheme: "amqp", Host: fmt.Sprint(host, ":", desired.PortAMQP), User: url.UserPassword(login.Username, login.Password)}
	secure, err := p.clientTLS()
	if err != nil {
		return err
	}
	if p.cluster.Spec.TLS != nil {
		api.Scheme, api.Host = "https", fmt.Sprint(host, ":", desired.PortManagementTLS)
		messaging.Scheme, messaging.Host = "amqps", fmt.Sprint(host, ":", desired.PortAMQPS)
	}
	// Only an administrator may list the users.
	users := api.JoinPath(p.setting("management.path_prefix"), "api/users")
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, users.String(), nil)
	if err != nil {
		return err
	}
	request.SetBasicAuth(login.Username, login.Password)
	client := http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: secure, DisableKeepAlives: true}}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the management API answers %s", response.Status)
	}
	connection, err := amqp.DialConfig(messaging.String(), amqp.Config{TLSClientConfig: secure, Vhost: p.vhost()})
	if err != nil {
		return err
	}
	return connection.Close()
}

// serves checks that the node listens behind every port of the client Service, except those of sidecars.
func (p pod) serves(host string) error {
	for _, port := range find[*corev1.Service](p, desired.ClientServiceName(p.cluster.Name)).Spec.Ports {
		if slices.ContainsFunc(p.spec.Containers[1:], func(c corev1.Container) bool {
			return slices.ContainsFunc(c.Ports, func(own corev1.ContainerPort) bool { return own.ContainerPort == port.TargetPort.IntVal })
		}) {
			continue
		}
		connection, err := net.DialTimeout("tcp", net.JoinHostPort(host, port.TargetPort.String()), 10*time.Second)
		if err != nil {
			return fmt.Errorf("port %s of the Service: %w", port.Name, err)
		}
		connection.Close()
	}
	return nil
}
