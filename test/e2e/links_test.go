//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/warren-mq/warren/test/cluster"
)

// linkURIs returns how each shovel and federation upstream of Warren connects to another cluster, by COMPONENT/NAME. It leaves out rehearsals.
func linkURIs(ctx context.Context, clusters ...*cluster.Rabbit) (map[string]*url.URL, error) {
	out := map[string]*url.URL{}
	for _, r := range clusters {
		var parameters []struct {
			Component, Name string
			Value           any
		}
		if err := r.Call(ctx, http.MethodGet, "parameters", nil, &parameters); err != nil {
			return nil, err
		}
		for _, p := range parameters {
			ofMove := strings.HasPrefix(p.Name, "warren-") && !strings.Contains(p.Name, "-rehearsal-")
			if uri := uriWithLogin(p.Value); ofMove && uri != nil {
				out[p.Component+"/"+p.Name] = uri
			}
		}
	}
	return out, nil
}

func uriWithLogin(parameter any) *url.URL {
	fields, _ := parameter.(map[string]any)
	for _, key := range []string{"src-uri", "dest-uri", "uri"} {
		if list, _ := fields[key].([]any); len(list) > 0 {
			if uri, err := url.Parse(fmt.Sprint(list[0])); err == nil && uri.User != nil {
				return uri
			}
		}
	}
	return nil
}

func countShovels(links map[string]*url.URL) (count int) {
	for name := range links {
		if strings.HasPrefix(name, "shovel/") {
			count++
		}
	}
	return count
}

// notePasswords notes the passwords of the links on some clusters. wantReplaced waits until there are at least as many shovels, and no link
// has one of those passwords. Upstreams can become fewer: c15f4b1 creates them on every cluster, not only on those with subscribers.
func notePasswords(t *testing.T, clusters ...*cluster.Rabbit) (wantReplaced func()) {
	t.Helper()
	logins := map[string]bool{}
	var shovels int
	eventually(t, patience, "the clusters have links", func(ctx context.Context) (string, error) {
		links, err := linkURIs(ctx, clusters...)
		for _, uri := range links {
			logins[uri.User.String()] = true
		}
		shovels = countShovels(links)
		if shovels == 0 {
			return "they have none", err
		}
		return "", err
	})

	return func() {
		t.Helper()
		eventually(t, patience, "every link has a new password", func(ctx context.Context) (string, error) {
			links, err := linkURIs(ctx, clusters...)
			for name, uri := range links {
				if logins[uri.User.String()] {
					return "link " + name + " has its old one", err
				}
			}
			if now := countShovels(links); now < shovels {
				return fmt.Sprintf("%d of %d shovels exist", now, shovels), err
			}
			return "", err
		})
	}
}
