package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/output"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/report"
	"github.com/warren-mq/warren/internal/plugin/page"
)

// splitName reports whether an argument names a ClusterSplit, as csplit/NAME does.
func splitName(argument string) (name string, is bool) {
	kind, name, typed := strings.Cut(argument, "/")
	return name, typed && slices.Contains([]string{"csplit", "clustersplit", "clustersplits"}, kind)
}

func (a access) split(ctx context.Context, name string) (*v1alpha1.ClusterSplit, error) {
	s := &v1alpha1.ClusterSplit{}
	err := a.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: name}, s)
	if apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("namespace %s has no ClusterSplit %s: kubectl get csplit -A lists them all", a.namespace, name)
	}
	return s, err
}

// clustersOf returns the WorkloadClusters of a split that exist. One that the user may not read has no status.
func (a access) clustersOf(ctx context.Context, s *v1alpha1.ClusterSplit) (clusters []v1alpha1.WorkloadCluster) {
	for _, member := range split.Clusters(s) {
		if member.ClusterRef == nil {
			continue
		}

		c := v1alpha1.WorkloadCluster{}
		key := client.ObjectKey{Namespace: cmp.Or(member.ClusterRef.Namespace, s.Namespace), Name: member.ClusterRef.Name}
		if err := a.Get(ctx, key, &c); !apierrors.IsNotFound(err) {
			c.Name = key.Name
			clusters = append(clusters, c)
		}
	}
	return clusters
}

// alsoOnSplit makes a command about a cluster set spec.paused of a ClusterSplit too.
func (s session) alsoOnSplit(command *cobra.Command, paused bool) *cobra.Command {
	onCluster := command.RunE
	command.Use += " | csplit/NAME"
	command.RunE = func(command *cobra.Command, args []string) error {
		name, is := splitName(args[0])
		if !is {
			return onCluster(command, args)
		}
		a, err := s.open()
		if err != nil {
			return err
		}
		object, err := a.split(command.Context(), name)
		if err != nil {
			return err
		}
		spec, said := map[string]any{"paused": nil}, "resumed "+args[0]
		if paused {
			spec["paused"], said = true, "paused "+args[0]+"; its relays keep running. To resume: "+page.Call("resume", a.namespace, args[0])
		}
		if err = a.order(command.Context(), object, map[string]any{"spec": spec}); err == nil {
			_, err = fmt.Fprintln(command.OutOrStdout(), said)
		}
		return err
	}
	return command
}

func (s session) planCommand() *cobra.Command {
	const html = "html"
	var format string
	command := &cobra.Command{
		Use:   "plan csplit/NAME",
		Short: "Print the current plan of a split",
		Long: `Print the current plan of a split, as the operator has stored it. Its counts are from the time at which its hash, its blockers
or its estimated gain last changed.`,
		Example: `  kubectl warren plan csplit/shop
  kubectl warren plan csplit/shop -o html > plan.html`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: s.completeSplit,
		RunE: func(command *cobra.Command, args []string) (err error) {
			if format, err = output.Parse(format, html); err != nil {
				return err
			}
			plan, err := s.storedPlan(command.Context(), args[0])
			switch {
			case err != nil:
				return err
			case format == output.Text:
				return report.Text(command.OutOrStdout(), plan)
			case format != html:
				return encode(command.OutOrStdout(), plan, format)
			}
			text, err := report.Page(plan, s.Now())
			if err == nil {
				_, err = command.OutOrStdout().Write(text)
			}
			return err
		},
	}
	command.Flags().StringVarP(&format, "output", "o", output.Text, "text, json, yaml or html; json and yaml have every queue")
	return command
}

// completeSplit offers the ClusterSplits of the namespace.
func (s session) completeSplit(command *cobra.Command, args []string, _ string) (names []string, _ cobra.ShellCompDirective) {
	var all v1alpha1.ClusterSplitList
	if a, err := s.open(); len(args) > 0 || err != nil || a.List(command.Context(), &all, client.InNamespace(a.namespace)) != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	for i := range all.Items {
		names = append(names, "csplit/"+all.Items[i].Name)
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// bareSplitName takes csplit/NAME, or the name alone.
func bareSplitName(argument string) string {
	if name, is := splitName(argument); is {
		return name
	}
	return argument
}

func (s session) storedPlan(ctx context.Context, argument string) (*split.Plan, error) {
	name := bareSplitName(argument)
	a, err := s.open()
	if err != nil {
		return nil, err
	}
	object, err := a.split(ctx, name)
	if err != nil {
		return nil, err
	}
	if object.Status.Plan == nil {
		return nil, fmt.Errorf("ClusterSplit %s has no plan yet: check %s", name, page.Call("status", a.namespace, "csplit/"+name))
	}
	var pages [][]byte
	for _, part := range object.Status.Plan.ConfigMaps {
		var stored corev1.ConfigMap
		if err := a.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: part}, &stored); err != nil {
			return nil, fmt.Errorf("read the plan: %w", err)
		}
		if stored.Annotations[v1alpha1.AnnotationPlanRevision] != object.Status.Plan.Revision {
			return nil, fmt.Errorf("the plan of %s is being replaced: try again", name)
		}
		pages = append(pages, stored.BinaryData[split.KeyPlan])
	}
	return split.Unpack(pages)
}
