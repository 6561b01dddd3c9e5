package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/printable"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/textfile"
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
	var supported bool
	if source.Capabilities, supported, err = capabilitiesOf(version); err != nil {
		return source, fmt.Errorf("%s: %w; specify the version with --source-version", source.Name, err)
	}
	if !supported {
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
		Name: filepath.Base(f.definitions), Has: file.Document, Export: split.Export{VHost: file.VHost, VHostAssumed: file.VHostAssumed},
	}}, nil
}

// progressInterval is the least time between two lines of progress.
const progressInterval = 2 * time.Second

// readBroker sends only GET requests. It reads the same lists as the operator, which unlike an export hold no password hashes.
func readBroker(ctx context.Context, log io.Writer, f planFlags) (planSource, error) {
	api, err := f.live.connectAlone()
	if err != nil {
		return planSource{}, err
	}
	address, err := url.Parse(f.live.management)
	if err != nil {
		return planSource{}, err
	}
	s := planSource{Source: split.Source{Name: address.Host, Live: true, Unreadable: map[string]string{}}}
	err = s.read(ctx, log, api)
	if broker.KindOf(err) == broker.Unauthorized {
		return s, fmt.Errorf("%s: %w; check the password of user %q, and that it has the administrator tag", s.Name, err, api.username)
	} else if err != nil {
		return s, fmt.Errorf("%s: %w", s.Name, err)
	}
	return s, nil
}

func (s *planSource) read(ctx context.Context, log io.Writer, api connected) error {
	overview, err := api.Overview(ctx)
	if err != nil {
		return err
	}
	s.Has.Version = overview.RabbitMQVersion
	if overview.StatisticsOff {
		fmt.Fprintln(log, "Warning: the broker collects no statistics, so its consumers, message sizes and rates are unknown.")
	} else {
		s.Consumers = map[split.Object][]broker.Consumer{}
	}
	me, err := api.WhoAmI(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains(me.Tags, "administrator") {
		s.Reader = me.Name
	}
	if err := s.readVHosts(ctx, log, api); err != nil {
		return err
	}
	clients, err := api.Clients(ctx, true)
	if err != nil {
		return err
	}
	s.Clients = &clients
	if s.Shovels, err = api.Shovels(ctx); err == nil {
		s.Nodes, err = api.Nodes(ctx)
	}
	if s.Reader != "" && broker.KindOf(err) == broker.Unauthorized {
		return nil // the plan is blocked with NotAdministrator
	}
	return err
}

func (s *planSource) readVHosts(ctx context.Context, log io.Writer, api broker.Client) error {
	names, err := api.VHosts(ctx)
	if err != nil {
		return err
	}
	var reported time.Time
	for i, name := range names {
		if time.Since(reported) >= progressInterval {
			fmt.Fprintf(log, "Reading vhost %d of %d from %s\n", i+1, len(names), printable.Line(s.Name))
			reported = time.Now()
		}
		// RabbitMQ 4 reports a vhost as not found to a user without permissions in it.
		if err := s.readVHost(ctx, api, name); broker.KindOf(err) == broker.Unauthorized || broker.IsNotFound(err) {
			s.Unreadable[name] = err.Error()
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (s *planSource) readVHost(ctx context.Context, api broker.Client, vhost string) error {
	queues := func(ctx context.Context, vhost string) ([]broker.Queue, error) {
		return api.Queues(ctx, vhost, broker.WithStatistics)
	}
	has := s.Has // a vhost is added whole or not at all
	for _, read := range []func(context.Context, string) error{
		appendTo(&has.Policies, api.Policies), appendTo(&has.OperatorPolicies, api.OperatorPolicies),
		appendTo(&has.Exchanges, api.Exchanges), appendTo(&has.Bindings, api.Bindings), appendTo(&has.Queues, queues),
	} {
		if err := read(ctx, vhost); err != nil {
			return err
		}
	}
	s.Has = has
	if s.Consumers == nil {
		return nil
	}
	consumers, err := api.Consumers(ctx, vhost)
	for queue, all := range consumers {
		s.Consumers[split.Object{VHost: vhost, Name: queue}] = all
	}
	return err
}

func appendTo[T any](all *[]T, list func(context.Context, string) ([]T, error)) func(context.Context, string) error {
	return func(ctx context.Context, vhost string) error {
		items, err := list(ctx, vhost)
		*all = append(*all, items...)
		return err
	}
}
