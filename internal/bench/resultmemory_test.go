package bench

import (
	"runtime"
	"testing"
	"time"
)

// A run of hours has a histogram for each second, which no comparison looks into.
func TestAResultTakesMemoryInProportionToItsFile(t *testing.T) {
	latency := NewCoarseHistogram()
	for i := range 100 {
		latency.Record(time.Duration(i) * time.Millisecond)
	}
	run := Run{Seconds: make([]Second, 500)}
	for i := range run.Seconds {
		run.Seconds[i] = Second{AtSeconds: i, Latency: latency}
	}
	text, err := EncodeResult(Result{Scenario: Scenario{Name: "Long"}, Runs: []Run{run}})
	if err != nil {
		t.Fatal(err)
	}

	before := liveHeap()
	result, err := DecodeResult(text)
	if err != nil {
		t.Fatal(err)
	}
	if kept := liveHeap() - before; kept > 20*int64(len(text)) {
		t.Errorf("a file of %d bytes takes %d", len(text), kept)
	}

	read := result.Runs[0].Seconds[0].Latency
	read.Merge(result.Runs[0].Seconds[1].Latency)
	if got, want := read.Quantiles(), latency.Quantiles(); got.Samples != 2*want.Samples || *got.P50Seconds != *want.P50Seconds {
		t.Errorf("two merged seconds have %d samples and a median of %v", got.Samples, *got.P50Seconds)
	}
}

func liveHeap() int64 {
	var memory runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&memory)
	return int64(memory.HeapAlloc)
}
