// Package audit reads what an API server wrote down of the requests of one user.
package audit

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// Request is one request that was answered. It names no object where the request was not about one.
type Request struct {
	Verb, User                                    string
	Group, Resource, Subresource, Namespace, Name string
	// Code of the answer.
	Code int
}

// Writes tells whether the request is to change something.
func (r Request) Writes() bool {
	switch r.Verb {
	case "get", "list", "watch":
		return false
	}
	return true
}

func (r Request) String() string {
	return strings.TrimSpace(fmt.Sprintf("%s %s %s/%s %s", r.Verb, r.Resource, r.Namespace, r.Name, r.Subresource))
}

// Log is the file of an API server, from an offset on.
type Log struct {
	File string
	From int64
}

// Now is the log of what happens from now on.
func (l Log) Now() (Log, error) {
	info, err := os.Stat(l.File)
	if err != nil {
		return Log{}, err
	}
	return Log{File: l.File, From: info.Size()}, nil
}

// Requests of a user. A last line that is not whole yet is left out.
func (l Log) Requests(user string) ([]Request, error) {
	file, err := os.Open(l.File)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if _, err := file.Seek(l.From, io.SeekStart); err != nil {
		return nil, err
	}
	return parse(file, user)
}

func parse(log io.Reader, user string) ([]Request, error) {
	var out []Request
	lines := bufio.NewScanner(log)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var event struct {
			Verb           string
			User           struct{ Username string }
			ObjectRef      struct{ Resource, APIGroup, Subresource, Namespace, Name string }
			ResponseStatus struct{ Code int }
		}
		if err := json.Unmarshal(lines.Bytes(), &event); err != nil || event.User.Username != user {
			continue
		}
		ref := event.ObjectRef
		out = append(out, Request{
			Verb: event.Verb, User: event.User.Username, Code: event.ResponseStatus.Code,
			Group: ref.APIGroup, Resource: ref.Resource, Subresource: ref.Subresource, Namespace: ref.Namespace, Name: ref.Name,
		})
	}
	return out, lines.Err()
}

// Of makes an API server that is not started yet write down the requests of some users. Its files lie in dir.
func Of(environment *envtest.Environment, dir string, users ...string) (Log, error) {
	policy, log := dir+"/audit-policy.yaml", dir+"/audit.log"
	text := "apiVersion: audit.k8s.io/v1\nkind: Policy\nomitStages: [RequestReceived]\nrules:\n" +
		"  - {level: Metadata, users: [" + strings.Join(users, ", ") + "]}\n  - level: None\n"
	environment.ControlPlane.GetAPIServer().Configure().Append("audit-policy-file", policy).Append("audit-log-path", log).
		Append("audit-log-maxsize", "4096") // one that is rotated begins anew
	return Log{File: log}, os.WriteFile(policy, []byte(text), 0o600)
}
