package cli

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
)

const oidcKubeconfig = `
apiVersion: v1
kind: Config
current-context: shop
contexts: [{name: shop, context: {cluster: shop, user: shop}}]
clusters: [{name: shop, cluster: {server: %[1]q, certificate-authority-data: %[2]s}}]
users: [{name: shop, user: {auth-provider: {name: oidc, config: {idp-issuer-url: %[1]q, client-id: kubectl, id-token: %[3]s}}}}]
`

func TestAKubeconfigWithTheOIDCProviderLogsIn(t *testing.T) {
	// The provider uses a token until it expires, and checks nothing else.
	token := "e30." + base64.RawURLEncoding.EncodeToString([]byte(`{"exp": 32503680000}`)) + ".c2ln"

	for called, args := range map[string][]string{"warren": {"convert", "--from-cluster", "orders"}, "kubectl-warren": {"status", "orders"}} {
		var loggedIn atomic.Bool
		server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			loggedIn.Store(r.Header.Get("Authorization") == "Bearer "+token)
			w.WriteHeader(http.StatusForbidden)
		}))
		t.Cleanup(server.Close)
		authority := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
		kubeconfig := filepath.Join(t.TempDir(), "config")
		text := fmt.Appendf(nil, oidcKubeconfig, server.URL, base64.StdEncoding.EncodeToString(authority), token)
		if err := os.WriteFile(kubeconfig, text, 0o600); err != nil {
			t.Fatal(err)
		}

		program, args := programFor(called, append(args, "--kubeconfig", kubeconfig))
		program.SetArgs(args)
		program.SetOut(io.Discard)
		program.SetErr(io.Discard)
		if err := program.ExecuteContext(t.Context()); !loggedIn.Load() {
			t.Errorf("%s did not send the token: %v", called, err)
		}
	}
}
