// Command fluxapply handles manifests with the library that Flux's kustomize-controller uses, as a Kustomization with wait and prune would.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/normalize"
	"github.com/fluxcd/pkg/ssa/utils"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"
)

func main() {
	namespace := flag.String("namespace", "default", "`namespace` of all objects")
	timeout := flag.Duration("timeout", 5*time.Minute, "how long to wait for health, or for the deletion")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, "usage: fluxapply [flags] apply|wait|prune FILE...")
		flag.PrintDefaults()
	}
	if flag.Parse(); flag.NArg() < 2 {
		flag.Usage()
		os.Exit(2)
	}
	objects, err := read(*namespace, flag.Args()[1:])
	if err == nil {
		err = run(context.Background(), flag.Arg(0), objects, ssa.WaitOptions{Interval: time.Second, Timeout: *timeout, FailFast: true})
	}
	if err != nil {
		log.Fatal(err)
	}
}

func read(namespace string, files []string) (all []*unstructured.Unstructured, err error) {
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		objects, err := utils.ReadObjects(bytes.NewReader(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		all = append(all, objects...)
	}
	for _, object := range all {
		object.SetNamespace(namespace)
	}
	return all, normalize.UnstructuredList(all)
}

// run prints what it did with each object. Applying again prints "unchanged" for those that have not drifted.
func run(ctx context.Context, verb string, objects []*unstructured.Unstructured, wait ssa.WaitOptions) error {
	cluster, err := config.GetConfig()
	if err != nil {
		return err
	}
	kube, err := client.New(cluster, client.Options{})
	if err != nil {
		return err
	}
	owner := ssa.Owner{Field: "kustomize-controller", Group: "kustomize.toolkit.fluxcd.io"}
	manager := ssa.NewResourceManager(kube, polling.NewStatusPoller(kube, kube.RESTMapper(), polling.Options{}), owner)
	manager.SetOwnerLabels(objects, "samples", "flux-system")
	var changes *ssa.ChangeSet
	switch verb {
	case "wait":
		return manager.Wait(objects, wait)
	case "apply":
		changes, err = manager.ApplyAllStaged(ctx, objects, ssa.DefaultApplyOptions())
	case "prune":
		if changes, err = manager.DeleteAll(ctx, objects, ssa.DefaultDeleteOptions()); err == nil {
			err = manager.WaitForTermination(objects, wait)
		}
	default:
		return errors.New("the verb has to be apply, wait or prune")
	}
	if err == nil {
		fmt.Println(changes)
	}
	return err
}
