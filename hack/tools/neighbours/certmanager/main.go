// Command certmanager runs cert-manager's controllers for Certificates with the CA and SelfSigned issuers, beside a cluster. The module of
// cert-manager's own command is not published, and would need its webhook.
package main

import (
	"context"
	"flag"
	"log"
	"os"
	"time"

	"github.com/cert-manager/cert-manager/pkg/controller"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/approver"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/ca"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/selfsigned"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/issuing"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/keymanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/readiness"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/requestmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/trigger"
	_ "github.com/cert-manager/cert-manager/pkg/controller/issuers"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/ca"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/selfsigned"
)

func main() {
	var options controller.ContextOptions
	flags := flag.NewFlagSet("certmanager", flag.ExitOnError)
	flags.StringVar(&options.Kubeconfig, "kubeconfig", "", "kubeconfig `file` of the cluster")
	flags.StringVar(&options.Namespace, "namespace", "", "the only `namespace` to watch")
	_ = flags.Parse(os.Args[1:])
	options.CertificateRequestMinimumBackoffDuration, options.CertificateRequestMaximumBackoffDuration = 5*time.Second, time.Minute
	log.Fatal(run(context.Background(), options))
}

// run starts every controller that the imports have registered, and returns when one of them ends.
func run(ctx context.Context, options controller.ContextOptions) error {
	factory, err := controller.NewContextFactory(ctx, options)
	if err != nil {
		return err
	}
	ended := make(chan error)
	for _, create := range controller.Known() {
		one, err := create(factory)
		if err != nil {
			return err
		}
		go func() { ended <- one.Run(1, ctx) }()
	}
	shared, err := factory.Build()
	if err != nil {
		return err
	}
	shared.SharedInformerFactory.Start(ctx.Done())
	shared.KubeSharedInformerFactory.Start(ctx.Done())
	return <-ended
}
