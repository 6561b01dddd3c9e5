package bench

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

const (
	// Histograms count microseconds from 1 to one hour.
	histogramLowest  = 1
	histogramHighest = int64(time.Hour / time.Microsecond)
	histogramDigits  = 3
	coarseDigits     = 2
)

// Histogram counts durations from 1 µs to 1 hour; what is outside counts as the nearest of the two. It is not safe for
// concurrent use: each worker has its own, Merge makes one of them. As JSON it is the compressed V2 encoding of
// HdrHistogram in base64, which all its libraries read.
type Histogram struct {
	// h is nil while the histogram is as it was read. A result has one for each second, and h is a hundred times as large as encoded.
	h       *hdrhistogram.Histogram
	encoded []byte
	// decodedCount is the Count of encoded.
	decodedCount int64
}

// counts returns them for reading; nil for a histogram that is nil or zero.
func (h *Histogram) counts() *hdrhistogram.Histogram {
	switch {
	case h == nil:
		return nil
	case h.encoded == nil:
		return h.h
	}
	counts, _ := decodeCounts(h.encoded) // UnmarshalJSON has checked it
	return counts
}

// writable returns the counts for a change.
func (h *Histogram) writable() *hdrhistogram.Histogram {
	if h.encoded != nil {
		*h = Histogram{h: h.counts()}
	}
	return h.h
}

// NewHistogram is empty, with three significant digits: about 200 KiB of memory. It is for a whole phase.
func NewHistogram() *Histogram { return newHistogram(histogramDigits) }

// NewCoarseHistogram is empty, with two significant digits: about 30 KiB of memory. It is for one second.
func NewCoarseHistogram() *Histogram { return newHistogram(coarseDigits) }

func newHistogram(digits int) *Histogram {
	return &Histogram{h: hdrhistogram.New(histogramLowest, histogramHighest, digits)}
}

// Record counts one duration.
func (h *Histogram) Record(d time.Duration) { h.RecordN(d, 1) }

// RecordN counts the duration n times.
func (h *Histogram) RecordN(d time.Duration, n int64) {
	us := min(max(int64(d/time.Microsecond), histogramLowest), histogramHighest)
	// In range it cannot fail.
	_ = h.writable().RecordValues(us, n)
}

// Merge adds the counts of another, which stays as it is. Nil adds nothing.
func (h *Histogram) Merge(other *Histogram) {
	if counts := other.counts(); counts != nil {
		h.writable().Merge(counts)
	}
}

// Reset forgets all counts and keeps the memory.
func (h *Histogram) Reset() { h.writable().Reset() }

// Count of recorded durations. A nil histogram has none.
func (h *Histogram) Count() int64 {
	if h == nil {
		return 0
	}
	if h.h == nil {
		return h.decodedCount
	}
	return h.h.TotalCount()
}

// Clone is a copy that shares nothing; of nil it is nil.
func (h *Histogram) Clone() *Histogram {
	counts := h.counts()
	if counts == nil {
		return nil
	}
	clone := newHistogram(int(counts.SignificantFigures()))
	clone.h.Merge(counts)
	return clone
}

// MarshalJSON writes the compressed V2 encoding in base64.
func (h *Histogram) MarshalJSON() ([]byte, error) {
	if h != nil && h.encoded != nil {
		return json.Marshal(string(h.encoded))
	}
	counts := h.counts()
	if counts == nil {
		return []byte("null"), nil
	}
	text, err := counts.Encode(hdrhistogram.V2CompressedEncodingCookieBase)
	if err != nil {
		return nil, fmt.Errorf("encoding a histogram: %w", err)
	}
	return json.Marshal(string(text))
}

// UnmarshalJSON reads what MarshalJSON writes, and any other HdrHistogram of microseconds: its counts are taken over.
func (h *Histogram) UnmarshalJSON(text []byte) error {
	var encoded string
	if err := json.Unmarshal(text, &encoded); err != nil {
		return fmt.Errorf("expected a base64-encoded histogram: %w", err)
	}
	counts, err := decodeCounts([]byte(encoded))
	if err != nil {
		return err
	}
	*h = Histogram{encoded: []byte(encoded), decodedCount: counts.TotalCount()}
	return nil
}

func decodeCounts(encoded []byte) (*hdrhistogram.Histogram, error) {
	decoded, err := hdrhistogram.Decode(encoded)
	if err != nil {
		return nil, fmt.Errorf("expected a histogram in HdrHistogram's compressed encoding: %w", err)
	}

	digits := min(max(int(decoded.SignificantFigures()), coarseDigits), histogramDigits)
	sameRange := decoded.LowestTrackableValue() == histogramLowest && decoded.HighestTrackableValue() == histogramHighest
	if sameRange && digits == int(decoded.SignificantFigures()) {
		return decoded, nil
	}

	counts := newHistogram(digits).h
	if dropped := counts.Merge(decoded); dropped > 0 {
		return nil, fmt.Errorf("the histogram has %d values over one hour", dropped)
	}
	return counts, nil
}
