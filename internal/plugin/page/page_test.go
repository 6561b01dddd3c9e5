package page_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/plugin/page"
	"github.com/warren-mq/warren/test/golden"
)

// TestPages renders each page of testdata, which are as --output yaml writes them.
func TestPages(t *testing.T) {
	files, err := filepath.Glob("testdata/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no pages: %v", err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		t.Run(name, func(t *testing.T) {
			p := read(t, file)
			var out bytes.Buffer
			if err := page.Text(&out, page.Of(p.Cluster, p.Policies, p.Migrations, p.Notes...), time.Date(2027, 3, 9, 3, 0, 0, 0, time.UTC)); err != nil {
				t.Fatal(err)
			}
			golden.Equal(t, filepath.Join("testdata", name+".txt"), out.Bytes())
		})
	}
}

// The documentation shows a page as it is.
func TestThePageOfTheDocumentation(t *testing.T) {
	documentation, err := os.ReadFile("../../../docs/reference/kubectl-plugin.md")
	if err != nil {
		t.Fatal(err)
	}
	shown, err := os.ReadFile("testdata/troubled.txt")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(documentation, shown) {
		t.Error("docs/reference/kubectl-plugin.md does not have testdata/troubled.txt in it: copy it there")
	}
}

func read(t *testing.T, file string) (p page.Page) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(text, &p); err != nil {
		t.Fatal(err)
	}
	return p
}

// TestManyPolicies: hundreds of them neither fill the page nor hide the one that is not in force.
func TestManyPolicies(t *testing.T) {
	p := read(t, "testdata/troubled.yaml")
	good := slices.IndexFunc(p.Policies, func(one v1alpha1.QueuePolicy) bool { return one.Name == "admin-ha" })
	for range 500 {
		p.Policies = slices.Insert(p.Policies, 0, p.Policies[good])
		good++
	}
	var out bytes.Buffer
	if err := page.Text(&out, page.Of(p.Cluster, p.Policies, nil), time.Now()); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"payments-ha", "and 492 more; 501 of 502 are applied"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the page does not say %q:\n%s", want, &out)
		}
	}
	if n := strings.Count(out.String(), "admin-ha"); n != 9 {
		t.Errorf("the page has %d policies that are in force, want 9", n)
	}
}

// Messages quote the names of queues, which any client of the broker chooses.
func TestControlCharactersAreEscaped(t *testing.T) {
	p := read(t, "testdata/troubled.yaml")
	for i := range p.Cluster.Status.Conditions {
		p.Cluster.Status.Conditions[i].Message = "queue a\x1b[2J\r\n\tb"
	}
	var out bytes.Buffer
	if err := page.Text(&out, page.Of(p.Cluster, nil, nil), time.Now()); err != nil {
		t.Fatal(err)
	}
	if strings.ContainsAny(out.String(), "\x1b\r") || !strings.Contains(out.String(), `queue a\x1b[2J\r\n\tb`) {
		t.Errorf("the page is %q", &out)
	}
}
