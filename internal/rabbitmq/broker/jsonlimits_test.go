package broker

import (
	"errors"
	"strings"
	"testing"
	"testing/iotest"
)

func TestJSONLimits(t *testing.T) {
	limits := JSONLimits{Bytes: 1 << 20, Elements: 3}
	for text, says := range map[string]string{
		`{"a":[{},{},{}],"b":[ ]}`:             "",
		`["[1,2,3,4]","\"[1,2,3,4]","\\"]`:     "",
		`[{},{},{},{}]`:                        "more than 3 list elements",
		`["\\",null,0,""]`:                     "more than 3 list elements",
		`[[1],[2]]`:                            "more than 3 list elements",
		strings.Repeat(`{"a":`, 7):             "more than 6 objects",
		"{" + strings.Repeat(`"a":1,`, 25):     "more than 24 values",
		`"` + strings.Repeat("a", 1<<20) + `"`: "longer than 1 MiB",
	} {
		length, err := limits.Check(iotest.OneByteReader(strings.NewReader(text)))
		if says == "" && (err != nil || length != int64(len(text))) {
			t.Errorf("%.40s: length %d, %v", text, length, err)
		}
		if says != "" && (!errors.Is(err, ErrTooLarge) || !strings.Contains(err.Error(), says)) {
			t.Errorf("%.40s: %v, want %q", text, err, says)
		}
	}
}
