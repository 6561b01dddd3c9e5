package plugin

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/output"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/plugin/page"
)

// watchEvery is how often a page that is watched is made anew.
const watchEvery = 3 * time.Second

func (s session) statusCommand() *cobra.Command {
	var format string
	var watch bool
	command := &cobra.Command{
		Use:   "status CLUSTER | csplit/NAME",
		Short: "Show the status of a cluster or a split, and what it is waiting for",
		Example: `  kubectl warren status runtime
  kubectl warren status runtime -n messaging --watch
  kubectl warren status runtime -o yaml
  kubectl warren status csplit/shop --watch`,
		Args:              oneCluster,
		ValidArgsFunction: s.complete,
		RunE: func(command *cobra.Command, args []string) (err error) {
			if format, err = output.Parse(format); err != nil {
				return err
			}
			a, err := s.open()
			if err != nil {
				return err
			}
			err = wait.PollUntilContextCancel(command.Context(), watchEvery, true, func(ctx context.Context) (bool, error) {
				var text bytes.Buffer
				if watch {
					text.WriteString(pageBreak(command.OutOrStdout()))
				}
				if err := a.status(ctx, &text, args[0], format, s.Now()); err != nil {
					return false, err
				}
				_, err := text.WriteTo(command.OutOrStdout())
				return !watch, err
			})
			if watch && command.Context().Err() != nil { // the user has ended the watch
				return nil
			}
			return err
		},
	}
	command.Flags().StringVarP(&format, "output", "o", "", "text, json or yaml; json and yaml print the Kubernetes objects")
	command.Flags().BoolVarP(&watch, "watch", "w", false, "refresh every few seconds")
	command.MarkFlagsMutuallyExclusive("output", "watch")
	return command
}

// pageBreak precedes each watched page. It clears a terminal, and is an empty line in a file or a pipe.
func pageBreak(out io.Writer) string {
	if file, ok := out.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		return "\x1b[H\x1b[2J"
	}
	return "\n"
}

// status writes the page of a cluster or a split.
func (a access) status(ctx context.Context, out io.Writer, subject, format string, now time.Time) error {
	if name, is := splitName(subject); is {
		s, err := a.split(ctx, name)
		switch {
		case err != nil:
			return err
		case format == output.Text:
			return page.Split(out, s, now, a.clustersOf(ctx, s)...)
		}
		s.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("ClusterSplit"))
		s.ManagedFields = nil
		return encode(out, s, format)
	}
	c, err := a.cluster(ctx, subject)
	if err != nil {
		return err
	}
	p, err := a.page(ctx, c)
	if err != nil {
		return err
	}
	return write(out, p, format, now)
}

// page reads what there is about a cluster. Who may not read other namespaces sees what is in the cluster's own.
func (a access) page(ctx context.Context, c *v1alpha1.WorkloadCluster) (page.Page, error) {
	var policies v1alpha1.QueuePolicyList
	var migrations v1alpha1.QueueMigrationList
	var notes []string
	for what, list := range map[string]client.ObjectList{"QueuePolicies": &policies, "QueueMigrations": &migrations} {
		err := a.List(ctx, list)
		if apierrors.IsForbidden(err) {
			notes = append(notes, what+" in other namespaces (no permission to list them)")
			err = a.List(ctx, list, client.InNamespace(c.Namespace))
		}
		if err != nil {
			return page.Page{}, fmt.Errorf("list %s: %w", what, err)
		}
	}
	// Users are optional: their CustomResourceDefinition, or the permission to list them, may be missing after an upgrade.
	var users v1alpha1.WorkloadUserList
	err := a.List(ctx, &users)
	if apierrors.IsForbidden(err) {
		note := "WorkloadUsers of other namespaces, which you may not list"
		if err = a.List(ctx, &users, client.InNamespace(c.Namespace)); apierrors.IsForbidden(err) {
			note, err = "WorkloadUsers, which you may not list", nil
		}
		notes = append(notes, note)
	}
	if err != nil && !meta.IsNoMatchError(err) {
		return page.Page{}, fmt.Errorf("list WorkloadUsers: %w", err)
	}
	return page.Of(*c, policies.Items, migrations.Items, notes...).WithUsers(users.Items), nil
}

func write(out io.Writer, p page.Page, format string, now time.Time) error {
	if format == "" || format == output.Text {
		return page.Text(out, p, now)
	}
	return encode(out, p, format)
}

func encode[T any](out io.Writer, document T, format string) error {
	text, err := json.MarshalIndent(document, "", "  ")
	if err == nil {
		text, err = output.As(format, printable.JSON(text))
	}
	if err == nil {
		_, err = fmt.Fprintln(out, string(text))
	}
	return err
}
