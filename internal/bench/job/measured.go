package job

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Part is what one pod measured of one run of a scenario.
type Part struct {
	// Fingerprint as the pod knows it.
	Fingerprint bench.Fingerprint `json:"fingerprint"`
	Part        bench.Part        `json:"part"`
	// Left in the queues at the end, by the broker's count.
	Left map[string]int64 `json:"left,omitempty"`
}

// Measured is all that is known of one scenario so far.
type Measured struct {
	Result bench.Result `json:"result"`
	// Faults say which runs could not be used.
	Faults []string `json:"faults,omitempty"`
}

// Add makes one run of the parts of all pods, the first pod's before the others', and judges it.
func (m *Measured) Add(s bench.Scenario, parts []Part) error {
	all := make([]bench.Part, len(parts))
	models, kernels := make([]string, len(parts)), make([]string, len(parts))
	// The first pod knows most: it looks at the broker, and at the queues before it deletes them.
	on := parts[0].Fingerprint
	for i, p := range parts {
		all[i], models[i], kernels[i] = p.Part, p.Fingerprint.GeneratorCPUModel, p.Fingerprint.GeneratorKernel
		on.SharedHost = on.SharedHost || p.Fingerprint.SharedHost
	}
	on.GeneratorCPUModel, on.GeneratorKernel, on.QueueType = bench.OfAll(models), bench.OfAll(kernels), s.Queues.Type
	run, err := bench.MergeParts(all, parts[0].Left)
	if err != nil {
		return err
	}
	bench.Finish(&run, s)
	if len(m.Result.Runs) == 0 {
		m.Result = bench.Result{SchemaVersion: bench.SchemaVersion, Scenario: s, Started: run.Started, Fingerprint: on}
	}
	m.Result.Runs = append(m.Result.Runs, run)
	m.Result.Summary = bench.Summarize(m.Result.Runs)
	return nil
}

// Fault notes that a run could not be used.
func (m *Measured) Fault(run int, err error) {
	m.Faults = append(m.Faults, fmt.Sprintf("run %d: %v", run, err))
}

// keyFaults is beside KeyResult in what the first pod hands back.
const keyFaults = "faults"

// Encode writes what the first pod hands back of a scenario. It is as large as what is kept of it, so what can be handed back can be kept.
func (m Measured) Encode() (data map[string]string, binary map[string][]byte, err error) {
	faults, err := json.Marshal(m.Faults)
	if err != nil {
		return nil, nil, err
	}
	_, binary, err = EncodeResult(m.Result)
	return map[string]string{keyFaults: string(faults)}, binary, err
}

// mostUnpacked bounds what a result may unpack to: whoever may write the ConfigMap is not trusted with the operator's memory.
var mostUnpacked = broker.JSONLimits{Bytes: 64 << 20, Elements: 800_000}

// DecodeMeasured reads what the first pod handed back of a scenario; nothing when it did not come so far.
func DecodeMeasured(s bench.Scenario, data map[string]string, binary map[string][]byte) Measured {
	var m Measured
	packed, found := binary[KeyResult]
	if !found {
		return m
	}
	err := json.Unmarshal([]byte(data[keyFaults]), &m.Faults)
	if err == nil {
		err = unpack(packed, &m.Result, mostUnpacked)
	}
	if err != nil {
		return Measured{Faults: []string{fmt.Sprintf("cannot read the results of scenario %s: %v", s.Name, err)}}
	}
	m.Result.Scenario = s
	return m
}

// Keys of the ConfigMap with the result of one scenario.
const (
	// KeyResult is the result, as warren bench compare reads it, packed by gzip.
	KeyResult = "result.json.gz"
	// KeyCompact is the result without what only charts need.
	KeyCompact = "compact.json"
)

// mostBytes that the data of one ConfigMap may have: the API server takes 1 MiB of it, and of the request, in which bytes are as base64,
// 3 MiB.
const mostBytes = 950 << 10

// ErrTooLarge says that a result does not fit, even without what only charts need.
var ErrTooLarge = errors.New("the results of the runs do not fit into a ConfigMap: use fewer runs")

// leaner are the ways to make a result smaller, in the order in which they are tried. What they leave out only charts need.
var leaner = []struct {
	leftOut string
	of      func(r bench.Result, shown int) bench.Result
}{
	{},
	{"seconds, samples and histograms of all runs but the one nearest to the median", func(r bench.Result, shown int) bench.Result {
		less := r.Compact()
		if len(r.Runs) > 0 {
			less.Runs[shown] = r.Runs[shown]
		}
		return less
	}},
	{"seconds, samples and histograms", func(r bench.Result, _ int) bench.Result { return r.Compact() }},
}

// EncodeResult writes the data of the ConfigMap of a result. Figures, verdicts and what was lost are always in it, and of what only charts
// need as much as there is room for; the result says what was left out.
func EncodeResult(r bench.Result) (data map[string]string, binary map[string][]byte, err error) {
	for _, way := range leaner {
		less := r
		if way.leftOut != "" {
			less = way.of(r, r.Nearest())
			less.LeftOut = way.leftOut + " did not fit into a ConfigMap"
		}
		compact, err := bench.EncodeResult(less.Compact())
		if err != nil {
			return nil, nil, err
		}
		packed, err := pack(less)
		if err != nil {
			return nil, nil, err
		}
		if len(compact)+len(packed) <= mostBytes {
			return map[string]string{KeyCompact: string(compact)}, map[string][]byte{KeyResult: packed}, nil
		}
	}
	return nil, nil, fmt.Errorf("scenario %s: %w", r.Scenario.Name, ErrTooLarge)
}

// mostWhole bounds what a pod reads of what pods wrote.
var mostWhole = broker.JSONLimits{Bytes: 1 << 30, Elements: 1 << 27}

// EncodePart writes a part for the first pod.
func EncodePart(p Part) ([]byte, error) { return pack(p) }

// DecodePart reads what EncodePart writes.
func DecodePart(packed []byte) (p Part, err error) {
	err = unpack(packed, &p, mostWhole)
	return p, err
}

// EncodeWhole writes all that was measured of a scenario, for a volume, which has room for it.
func EncodeWhole(m Measured) ([]byte, error) { return pack(m) }

// DecodeWhole reads what EncodeWhole writes.
func DecodeWhole(packed []byte) (m Measured, err error) {
	err = unpack(packed, &m, mostWhole)
	return m, err
}

func pack(v any) ([]byte, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	return textfile.Gzip(text), nil
}

func unpack(packed []byte, into any, limits broker.JSONLimits) error {
	text, err := definitions.Gunzip(packed, limits)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}
