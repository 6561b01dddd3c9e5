package management_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

// recordingWrites returns a client of a broker of this version, and the body of each write.
func recordingWrites(t *testing.T, version string) (broker.Client, <-chan map[string]any) {
	t.Helper()
	writes := make(chan map[string]any, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			fmt.Fprintf(w, `{"rabbitmq_version": %q}`, version)
			return
		}
		var body map[string]any
		if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
			t.Error(err)
		}
		writes <- body
		w.WriteHeader(http.StatusNoContent)
	}))
	t.Cleanup(server.Close)
	return clientAt(t, server.URL, management.Options{}), writes
}

func TestALinkUserMayConfigureItsSourceOnlyWhereTheLinkNeedsThat(t *testing.T) {
	for version, want := range map[string]bool{
		"3.9.29": false, "3.10.8": false, "4.2.5": false, "4.2.6": true, "4.2.7": false, "4.3.0": true, "4.3.1": false, "4.3.6": false,
	} {
		client, writes := recordingWrites(t, version)
		check := func(link string, want bool, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
			configure := regexp.MustCompile(fmt.Sprint((<-writes)["configure"]))
			if got := configure.MatchString("orders"); got != want {
				t.Errorf("%s on %s: may configure its source: %t, want %t", link, version, got, want)
			}
			if configure.MatchString("orders.eu") {
				t.Errorf("%s on %s may configure another name: %s", link, version, configure)
			}
		}
		check("a shovel", want, client.PermitReading(t.Context(), "link", "/", "orders"))
		check("a federation link", false, client.PermitFederating(t.Context(), "link", "/", "orders", "helper"))
	}
}

// The permissions of its user do not always keep a shovel from declaring a deleted queue again, as a classic one.
func TestAShovelThatCannotBeToldNotToDeclareItsQueueFailsToDeclareIt(t *testing.T) {
	client, writes := recordingWrites(t, "3.13.7")
	if err := client.PutFetch(t.Context(), broker.Fetch{VHost: "/", Name: "link", Queue: "orders"}); err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(<-writes); !strings.Contains(got, "src-queue-args:map[x-dead-letter-exchange:0]") {
		t.Errorf("got %s", got)
	}
}
