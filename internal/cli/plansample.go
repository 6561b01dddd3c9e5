package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	advisesample "github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/flow/sample"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// sampleFlags are the flags of the plan command for the sample of the source's traffic.
type sampleFlags struct {
	length     time.Duration
	prometheus []string
	// requested: the user has set one of them, so an idle broker is sampled too.
	requested bool
}

func (f *sampleFlags) add(command *cobra.Command) {
	flags := command.Flags()
	flags.DurationVar(&f.length, "sample", 30*time.Second,
		"how long to measure the traffic, from 10s to 1h, or 0 for no sample; an idle broker is sampled only if this is set")
	flags.StringSliceVar(&f.prometheus, "prometheus", nil,
		"Prometheus endpoint of each node, such as http://HOST:15692, which shows the queues of each publisher")
}

func (f *sampleFlags) check(live bool) error {
	switch {
	case f.requested && !live:
		return errors.New("--sample and --prometheus apply only to --management")
	case f.length == 0 && len(f.prometheus) > 0:
		return errors.New("--prometheus needs a sample; remove it or --sample 0")
	case f.length != 0 && (f.length < sample.Shortest || f.length > sample.Longest):
		return errors.New("--sample must be 10s to 1h, or 0 for no sample")
	}
	return nil
}

// whySkipped returns why the source is not sampled; "" if it is.
func (f *sampleFlags) whySkipped(source *split.Source) string {
	rate := 0.0
	for i := range source.Has.Queues {
		rate += broker.NumberOf(source.Has.Queues[i].PublishRate).Value
	}

	switch {
	case f.length == 0:
		return "--sample is 0"
	case source.Clients != nil && source.Clients.Unknown != "":
		return source.Clients.Unknown
	case source.Reader != "":
		return "the user lacks the administrator tag, and may not see all traffic"
	case !f.requested && rate == 0:
		return "the broker reports no traffic; plan at a busy time, or set --sample"
	}
	return ""
}

func (f *sampleFlags) take(ctx context.Context, log io.Writer, api connected, source *split.Source) (*flow.Model, error) {
	if why := f.whySkipped(source); why != "" {
		return &flow.Model{Unknown: why}, nil
	}

	s := sample.Sampler{
		Broker: api, Scraper: api.connector, Prometheus: f.prometheus, Now: time.Now, Wait: advisesample.Sleep,
		Progress: func(elapsed time.Duration) {
			fmt.Fprintf(log, "Sampling the traffic: %s of %s\n", elapsed.Round(time.Second), f.length)
		},
	}
	model, err := s.Sample(ctx, f.length, source.Has.Bindings)
	if err != nil && !f.requested { // the plan is valid without a sample
		return &flow.Model{Unknown: "Warren could not " + err.Error()}, ctx.Err()
	}
	return model, err
}
