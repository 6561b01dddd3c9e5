// Package operator runs Warren's own program on an API server of its own, so that tests and benchmarks see what users see.
package operator

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/audit"
	"github.com/warren-mq/warren/test/brokers"
)

// User is who Warren's program is to the API server, and Second is who another one is beside it.
const (
	User   = "warren-in-a-lab"
	Second = "second-warren-in-a-lab"
)

// Lab is an API server that has Warren's Kinds, and Warren's program.
type Lab struct {
	Kube client.WithWatch
	// Config of somebody who may do everything.
	Config *rest.Config
	// Audit has what Warren's program asks the API server for.
	Audit audit.Log

	dir, binary string
	environment *envtest.Environment
	admitting   sync.Mutex // envtest's CA is not safe for concurrent use
}

// NewLab builds the program of this checkout and starts an API server. KUBEBUILDER_ASSETS names the folder of its programs.
func NewLab() (*Lab, error) {
	log.SetLogger(logr.Discard()) // of what starts the API server
	root, err := brokers.Root()
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "warren-lab-")
	if err != nil {
		return nil, err
	}
	l := &Lab{dir: dir, binary: filepath.Join(dir, "warren")}
	if err := l.open(root); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

func (l *Lab) open(root string) error {
	if err := goBuild(root, l.binary); err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{clientgoscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return err
		}
	}
	l.environment = &envtest.Environment{CRDDirectoryPaths: []string{filepath.Join(root, "config", "crd")}, ErrorIfCRDPathMissing: true}
	var err error
	if l.Audit, err = audit.Of(l.environment, l.dir, User, Second); err != nil {
		return err
	}
	l.environment.ControlPlane.GetAPIServer().Configure().Set("service-cluster-ip-range", "10.96.0.0/16") // a thousand clusters have as many Services
	config, err := l.environment.Start()
	if err != nil {
		return fmt.Errorf("start the API server (KUBEBUILDER_ASSETS names its folder): %w", err)
	}
	config.QPS, config.Burst = -1, -1
	l.Config = config
	l.Kube, err = client.NewWithWatch(config, client.Options{Scheme: scheme})
	return err
}

// Close ends the API server and removes all files.
func (l *Lab) Close() error {
	var err error
	if l.environment != nil {
		err = l.environment.Stop()
	}
	return errors.Join(err, os.RemoveAll(l.dir))
}

// Connect makes a namespace with a connection Secret for a broker.
func (l *Lab) Connect(ctx context.Context, namespace, secret string, at broker.Target) error {
	if err := l.Kube.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}); err != nil {
		return err
	}
	return l.Secret(ctx, namespace, secret, at)
}

// Secret makes a connection Secret for a broker.
func (l *Lab) Secret(ctx context.Context, namespace, name string, at broker.Target) error {
	return l.Kube.Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, StringData: map[string]string{
		"managementUri": at.URL, "username": at.Username, "password": at.Password, "hosts": at.Hosts, "tls": strconv.FormatBool(at.TLS), "authoritiesFile": at.AuthoritiesFile,
	}})
}

func goBuild(root, into string) error {
	command := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w", "-o", into, ".")
	command.Dir, command.Env = root, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("go build: %w: %s", err, out)
	}
	return nil
}

// Operator is Warren's program, running.
type Operator struct {
	command *exec.Cmd
	address string
	log     string
	began   time.Time
	ended   chan struct{}
}

// Hosts is a file for HostsFile: every name stands for one address.
func (l *Lab) Hosts(address string, names []string) (file string, err error) {
	file = filepath.Join(l.dir, "hosts-"+address)
	return file, os.WriteFile(file, []byte(address+" "+strings.Join(names, "\n"+address+" ")+"\n"), 0o644)
}

// Settings of a run of the program.
type Settings struct {
	Namespace string
	Poll      time.Duration
	// User that the program is; the constant User if it is empty.
	User string
	// Rules are all that the program may do, in its namespace alone; without them it may do everything.
	Rules []rbacv1.PolicyRule
	// Arguments of the manager, beside those that every run has.
	Arguments []string
	// AsInstalled keeps the program's defaults. Otherwise it may connect to loopback, where the brokers of tests are, and its metrics need
	// no token, whose review would be among its requests to the API server.
	AsInstalled bool
	// HostsFile is what the program sees as /etc/hosts, if it is not empty; that takes root.
	HostsFile string
}

// Start runs the program on one namespace; its log goes to a file.
func (l *Lab) Start(namespace string, poll time.Duration) (*Operator, error) {
	return l.StartWith(Settings{Namespace: namespace, Poll: poll})
}

// StartWith runs the program on one namespace, with settings of its own; its log goes to a file.
func (l *Lab) StartWith(s Settings) (*Operator, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	address := listener.Addr().String()
	_ = listener.Close()
	user := cmp.Or(s.User, User)
	kubeconfig, err := l.admit(user, s.Namespace, s.Rules)
	if err != nil {
		return nil, err
	}
	o := &Operator{address: address, log: filepath.Join(l.dir, s.Namespace+"-"+user+".log"), began: time.Now(), ended: make(chan struct{})}
	file, err := os.OpenFile(o.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	words := append([]string{l.binary, "manager", "--namespaces", s.Namespace, "--metrics-bind-address", address,
		"--health-probe-bind-address", "0", "--poll-interval", s.Poll.String()}, s.Arguments...)
	if !s.AsInstalled {
		words = append(words, "--allowed-hosts=127.0.0.0/8,::1,0.0.0.0/0,::/0", "--metrics-secure=false")
	}
	if s.HostsFile != "" { // in a mount namespace of its own; exec keeps the process that is measured
		words = append([]string{"unshare", "--mount", "sh", "-c", `mount --bind "$0" /etc/hosts && exec "$@"`, s.HostsFile}, words...)
	}
	o.command = exec.Command(words[0], words[1:]...)
	o.command.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig)
	o.command.Stdout, o.command.Stderr = file, file
	if err := o.command.Start(); err != nil {
		_ = file.Close()
		return nil, err
	}
	go func() { _ = o.command.Wait(); _ = file.Close(); close(o.ended) }()
	return o, nil
}

// Terminal returns the kubeconfig of an administrator, and the path of the program.
func (l *Lab) Terminal(namespace string) (kubeconfig, program string, err error) {
	kubeconfig, err = l.admit("reader", namespace, nil)
	return kubeconfig, l.binary, err
}

// admit a user to the API server, and answer the file with which he comes in. With rules he may do what they say in one namespace.
func (l *Lab) admit(name, namespace string, rules []rbacv1.PolicyRule) (kubeconfig string, err error) {
	l.admitting.Lock()
	defer l.admitting.Unlock()
	kubeconfig = filepath.Join(l.dir, namespace+"-"+name+".kubeconfig")
	if _, err := os.Stat(kubeconfig); err == nil { // it was started there before
		return kubeconfig, nil
	}
	as := envtest.User{Name: name}
	if rules == nil {
		as.Groups = []string{"system:masters"}
	} else if err := l.grant(name, namespace, rules); err != nil {
		return "", err
	}
	user, err := l.environment.AddUser(as, nil)
	if err != nil {
		return "", err
	}
	text, err := user.KubeConfig()
	if err != nil {
		return "", err
	}
	return kubeconfig, os.WriteFile(kubeconfig, text, 0o600)
}

func (l *Lab) grant(user, namespace string, rules []rbacv1.PolicyRule) error {
	at := metav1.ObjectMeta{Namespace: namespace, Name: user}
	ctx := context.Background()
	err := errors.Join(l.Kube.Create(ctx, &rbacv1.Role{ObjectMeta: at, Rules: rules}), l.Kube.Create(ctx, &rbacv1.RoleBinding{
		ObjectMeta: at, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: user},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, APIGroup: rbacv1.GroupName, Name: user}},
	}))
	if err != nil || len(rules) == 0 {
		return err
	}
	first := &authorizationv1.ResourceAttributes{
		Namespace: namespace, Group: rules[0].APIGroups[0], Resource: rules[0].Resources[0], Verb: rules[0].Verbs[0],
	}
	// The authorizer learns of Roles through an informer.
	return wait.PollUntilContextTimeout(ctx, 100*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{User: user, ResourceAttributes: first}}
		err := l.Kube.Create(ctx, review)
		return review.Status.Allowed, err
	})
}

// Stop asks the program to end, and waits until it has.
func (o *Operator) Stop() {
	_ = o.command.Process.Signal(syscall.SIGTERM)
	select {
	case <-o.ended:
	case <-time.After(20 * time.Second):
		o.Kill()
	}
}

// Kill ends the program wherever it is.
func (o *Operator) Kill() {
	_ = o.command.Process.Kill()
	<-o.ended
}

// Freeze the program where it is, as one whose host is cut off; Thaw ends that.
func (o *Operator) Freeze() error { return o.command.Process.Signal(syscall.SIGSTOP) }

// Thaw a program that was frozen.
func (o *Operator) Thaw() error { return o.command.Process.Signal(syscall.SIGCONT) }

// Log is all that the program has said.
func (o *Operator) Log() string {
	text, err := os.ReadFile(o.log)
	if err != nil {
		return err.Error()
	}
	return string(text)
}

// LogEnd is the end of the program's log.
func (o *Operator) LogEnd() string {
	const most = 4000
	text := o.Log()
	return text[max(0, len(text)-most):]
}

// Stacks ends the program, and answers where those of its goroutines were that carried out a pass: one that does not get on says nothing in the log.
func (o *Operator) Stacks() string {
	_ = o.command.Process.Signal(syscall.SIGQUIT)
	select {
	case <-o.ended:
	case <-time.After(20 * time.Second):
		o.Kill()
	}
	text, err := os.ReadFile(o.log)
	if err != nil {
		return err.Error()
	}
	passes := slices.DeleteFunc(strings.Split(string(text), "\n\n"), func(stack string) bool {
		return !strings.HasPrefix(stack, "goroutine ") || !strings.Contains(stack, "warren/controllers")
	})
	return strings.Join(passes, "\n\n")
}

// Metrics asks for them by HTTPS, with a token if there is one, and answers the HTTP status.
func (o *Operator) Metrics(ctx context.Context, token string) (int, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+o.address+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	unchecked := &tls.Config{InsecureSkipVerify: true} // the program signs its certificate itself
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: unchecked}}
	answer, err := client.Do(request)
	if err != nil {
		return 0, err
	}
	return answer.StatusCode, answer.Body.Close()
}

// Sum of a metric over the series that have these labels.
func (o *Operator) Sum(ctx context.Context, name string, labels map[string]string) (float64, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+o.address+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer answer.Body.Close()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bufio.NewReader(answer.Body))
	if err != nil || families[name] == nil {
		return 0, err
	}
	total := 0.0
	for _, m := range families[name].Metric {
		match := 0
		for _, label := range m.Label {
			if want, asked := labels[label.GetName()]; asked && want == label.GetValue() {
				match++
			}
		}
		if match == len(labels) {
			total += m.GetGauge().GetValue() + m.GetCounter().GetValue()
		}
	}
	return total, nil
}

// Looked waits until the program has passed over so many policies that are Ready, and answers how long that took.
func (o *Operator) Looked(ctx context.Context, policies int, limit time.Duration) (time.Duration, error) {
	last := 0.0
	for time.Since(o.began) < limit {
		n, err := o.Sum(ctx, "warren_queuepolicy_policies", map[string]string{"ready": "True"})
		if err == nil && int(n) >= policies {
			return time.Since(o.began), nil
		}
		last = n
		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-o.ended:
			return 0, errors.New("the operator ended")
		case <-time.After(200 * time.Millisecond):
		}
	}
	return 0, fmt.Errorf("only %.0f of %d policies are ready after %s", last, policies, limit)
}

// Requests that the program sent to brokers by these methods.
func (o *Operator) Requests(ctx context.Context, methods ...string) (float64, error) {
	total := 0.0
	for _, method := range methods {
		n, err := o.Sum(ctx, "warren_broker_requests_total", map[string]string{"method": method})
		if err != nil {
			return 0, err
		}
		total += n
	}
	return total, nil
}

// PeakMemory of the program in MiB, as the kernel counts it.
func (o *Operator) PeakMemory() float64 { return PeakMemoryOf(o.command.Process.Pid) }

// PeakMemoryOf a running process in MiB; 0 if it has ended.
func PeakMemoryOf(pid int) float64 { return memory(pid, "VmHWM:") }

// Memory of the program in MiB now, as the kernel counts it.
func (o *Operator) Memory() float64 { return memory(o.command.Process.Pid, "VmRSS:") }

// CPU time that the program has used.
func (o *Operator) CPU() time.Duration {
	const ticks = 100 // a second, on every Linux that Go runs on
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", o.command.Process.Pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(text), ") ")
	fields := strings.Fields(rest)
	user, _ := strconv.Atoi(fields[11])
	system, _ := strconv.Atoi(fields[12])
	return time.Duration(user+system) * time.Second / ticks
}

// Ended is closed when the program has ended.
func (o *Operator) Ended() <-chan struct{} { return o.ended }

// Began is when the program was started.
func (o *Operator) Began() time.Time { return o.began }

func memory(pid int, what string) float64 {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0
	}
	for _, line := range strings.Split(string(text), "\n") {
		if rest, is := strings.CutPrefix(line, what); is {
			n, _ := strconv.ParseFloat(strings.Fields(rest)[0], 64)
			return n / 1024
		}
	}
	return 0
}
