package numbers

import "testing"

func TestNumbers(t *testing.T) {
	for _, c := range []struct {
		name  string
		write func(float64) string
		want  map[float64]string
	}{
		{"Brief", Brief, map[float64]string{
			0: "0", 7.4: "7", 950: "950", 999.6: "1.0k", 9800: "9.8k", 9960: "10k", 61400: "61k", 999600: "1.0M", 1.23e6: "1.2M", 45e6: "45M",
		}},
		{"Three", Three, map[float64]string{0: "0", 0.0123: "0.0123", 1: "1", 12.34: "12.3", 1234: "1234", -2.5: "-2.5"}},
		{"Scaled", Scaled, map[float64]string{0: "0", 999: "999", 999.9: "1k", 61234: "61.2k", -61234: "-61.2k", 1.5e6: "1.5M", 2e9: "2G"}},
	} {
		for value, want := range c.want {
			if got := c.write(value); got != want {
				t.Errorf("%s(%v) is %q, want %q", c.name, value, got, want)
			}
		}
	}
}
