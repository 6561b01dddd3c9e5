package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestFlagsOfTheManagerFitTogether(t *testing.T) {
	cases := map[string]struct {
		arguments []string
		fault     string // "" for none
	}{
		"defaults":                    {nil, ""},
		"a slow API server":           {[]string{"--lease-duration=60s", "--lease-renew-deadline=40s", "--lease-retry-period=10s"}, ""},
		"two leaders at a time":       {[]string{"--lease-renew-deadline=15s"}, "two replicas could be active at once"},
		"no time to try again":        {[]string{"--lease-retry-period=9s"}, "--lease-retry-period 9s"},
		"a certificate for plaintext": {[]string{"--metrics-secure=false", "--metrics-certificate=/certificate"}, "--metrics-secure"},
		"a certificate":               {[]string{"--metrics-certificate=/certificate"}, ""},
		"Prometheus":                  {[]string{"--prometheus-namespace=monitoring", "--prometheus-labels=app=prometheus"}, ""},
		"Prometheus anywhere":         {[]string{"--prometheus-labels=app=prometheus"}, "requires --prometheus-namespace"},
		"a label that is none":        {[]string{"--prometheus-namespace=monitoring", "--prometheus-labels=app=a b"}, "--prometheus-labels"},
		"a namespace that is none":    {[]string{"--prometheus-namespace=a,b"}, "--prometheus-namespace"},
		"no such port":                {[]string{"--profiles-port=65536"}, "65536"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			var f managerFlags
			command := &cobra.Command{}
			f.addTo(command)
			if err := command.ParseFlags(c.arguments); err != nil {
				t.Fatal(err)
			}
			err := f.validate()
			if (err == nil) != (c.fault == "") || err != nil && !strings.Contains(err.Error(), c.fault) {
				t.Errorf("%v, and wanted %q", err, c.fault)
			}
		})
	}
}

// Profiles show what is in memory, so nobody but the pod itself reaches them.
func TestProfilesAreOnLoopback(t *testing.T) {
	for port, want := range map[int]string{0: "", 6060: "localhost:6060"} {
		if got := (managerFlags{profilesPort: port}).profilesAddress(); got != want {
			t.Errorf("port %d: %q", port, got)
		}
	}
}

func TestTheSoftMemoryLimitFollowsTheContainer(t *testing.T) {
	for _, c := range []struct {
		container, want int64
		variable        string
	}{{container: 1000, want: 900}, {container: 0, want: -1}, {container: 1000, variable: "100MiB", want: -1}} {
		if got := softMemoryLimit(c.container, c.variable); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
