// Command envtest is kube-apiserver or kubectl, depending on the name that it is called by. The API-server tests need no other part
// of Kubernetes, and these two compile in less time than command kube.
package main

import (
	"os"
	"path/filepath"

	"k8s.io/component-base/cli"
	kubectl "k8s.io/kubectl/pkg/cmd"
	kubectlutil "k8s.io/kubectl/pkg/cmd/util"
	apiserver "k8s.io/kubernetes/cmd/kube-apiserver/app"
)

func main() {
	if filepath.Base(os.Args[0]) == "kubectl" {
		kubectlutil.CheckErr(cli.RunNoErrOutput(kubectl.NewDefaultKubectlCommand()))
		return
	}

	os.Exit(cli.Run(apiserver.NewAPIServerCommand()))
}
