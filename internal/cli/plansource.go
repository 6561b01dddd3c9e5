package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"time"

	"github.com/warren-mq/warren/controllers/clustersplit"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// planSource is the broker to be split, from an export or live.
type planSource struct {
	split.Source
}

func readSource(ctx context.Context, streams planStreams, f planFlags) (source planSource, err error) {
	if f.sourceVersion != "" {
		if _, _, err := capabilitiesOf(f.sourceVersion); err != nil {
			return source, fmt.Errorf("--source-version: %w", err)
		}
	}
	if f.definitions != "" {
		source, err = readExport(streams.in, f)
	} else {
		source, err = readBroker(ctx, streams.log, f)
	}
	if err != nil {
		return source, err
	}
	version := cmp.Or(f.sourceVersion, source.Has.Version, broker.OldestLine)
	supported, locked := false, source.Capabilities.OperatorPoliciesLocked
	if source.Capabilities, supported, err = capabilitiesOf(version); err != nil {
		return source, fmt.Errorf("%s: %w; specify the version with --source-version", source.Name, err)
	}
	if source.Capabilities.OperatorPoliciesLocked = locked; !supported {
		source.Export.Unsupported = version
	}
	return source, nil
}

// capabilitiesOf a version, or of the nearest supported release series.
func capabilitiesOf(version string) (can broker.Capabilities, supported bool, err error) {
	v, err := broker.ParseVersion(version)
	if err != nil {
		return can, false, err
	}
	if can, err = broker.CapabilitiesOf(v); err == nil {
		return can, true, nil
	}
	nearest, err := broker.ParseVersion(broker.OldestLine)
	if err == nil && v.Major > nearest.Major {
		nearest, err = broker.ParseVersion(broker.NewestLine)
	}
	if err == nil {
		can, err = broker.CapabilitiesOf(nearest)
	}
	return can, false, err
}

func readExport(stdin io.Reader, f planFlags) (planSource, error) {
	text, err := textfile.Read(f.definitions, stdin, definitions.MaxFileBytes)
	if err != nil {
		return planSource{}, err
	}
	file, err := definitions.ParseFile(text, f.vhost)
	if err != nil {
		return planSource{}, fmt.Errorf("%s: %w", textfile.Name(f.definitions), err)
	}
	return planSource{Source: split.Source{
		Name: filepath.Base(f.definitions), Has: file.Document.WithoutPlaceholders(), Export: split.Export{VHost: file.VHost, VHostAssumed: file.VHostAssumed},
	}}, nil
}

// progressInterval is the least time between two lines of progress.
const progressInterval = 2 * time.Second

// unansweredAdvice names a limit that no client can extend: the management listener closes a connection that has been silent for too long.
const unansweredAdvice = "the broker did not answer. If it is overloaded, plan from the file of rabbitmqctl export_definitions with --definitions, " +
	"or raise management.tcp.idle_timeout (management.ssl.idle_timeout with TLS), after which RabbitMQ ends a request: 60 seconds by default"

// readBroker sends only GET requests. It reads what the operator reads, which unlike an export includes no password hashes.
func readBroker(ctx context.Context, log io.Writer, f planFlags) (planSource, error) {
	api, err := f.live.connectAlone()
	if err != nil {
		return planSource{}, err
	}
	address, err := url.Parse(f.live.management)
	if err != nil {
		return planSource{}, err
	}
	s := planSource{Source: split.Source{Name: address.Host}}
	reader := &lenient{Client: api}
	err = s.read(ctx, log, reader)
	if err == nil {
		s.Traffic, err = f.sample.take(ctx, log, api, &s.Source)
	}

	// The connections without their consumers would look like applications that consume nothing.
	if err == nil && reader.clientsUnknown != "" {
		fmt.Fprintf(log, "Warning: %s, so the applications are unknown.\n", reader.clientsUnknown)
		s.Consumers = nil
		s.Clients = &broker.Clients{Unknown: reader.clientsUnknown}
	}

	switch {
	case broker.KindOf(err) == broker.Unauthorized:
		return s, fmt.Errorf("%s: %w; check the password of user %q, and that it has the administrator tag", s.Name, err, api.username)
	case unanswered(err):
		return s, fmt.Errorf("%s: %w; %s", s.Name, err, unansweredAdvice)
	case err != nil:
		return s, fmt.Errorf("%s: %w", s.Name, err)
	}
	return s, nil
}

func (s *planSource) read(ctx context.Context, log io.Writer, api *lenient) error {
	overview, err := api.Client.Overview(ctx)
	if err != nil {
		return err
	}
	if overview.StatisticsOff {
		fmt.Fprintln(log, "Warning: the broker collects no statistics, so its consumers, message sizes and rates are unknown.")
	}
	name, reported := s.Name, time.Time{}
	s.Source, err = clustersplit.ReadSource(ctx, observe.Alone(api, time.Now), nil, time.Time{}, func(vhost, of int) {
		if time.Since(reported) >= progressInterval {
			fmt.Fprintf(log, "Reading vhost %d of %d from %s\n", vhost, of, printable.Line(name))
			reported = time.Now()
		}
	})
	s.Name, s.Has.Version = name, overview.RabbitMQVersion
	return err
}
