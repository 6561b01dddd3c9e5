package page

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestTheTrafficSaysWhatIsNotKnown(t *testing.T) {
	type traffic = v1alpha1.SplitTrafficStatus
	read := &metav1.Time{}
	advised := []v1alpha1.SplitPublisher{{Application: "shop", Use: "split-orders"}}

	for name, c := range map[string]struct {
		traffic traffic
		// want is empty for no output.
		want string
	}{
		"unknown publishers": {traffic{Forecast: &v1alpha1.SplitForecast{Gain: 2.5, LowestGain: 0.9}}, "is unknown too: 0% in the best case."},
		"known publishers":   {traffic{Forecast: &v1alpha1.SplitForecast{Gain: 2, LowestGain: 2}}, "source. 0% of the messages will cross"},
		"advice":             {traffic{Forecast: &v1alpha1.SplitForecast{Publishers: advised}}, "can be inferred from message rates"},
		"not measured":       {traffic{}, ""},
		"no crossing":        {traffic{CrossingsReadAt: read}, "has counted no crossing of 0.1/s or more"},
		"several crossings": {
			traffic{CrossingsReadAt: read, Crossings: []v1alpha1.SplitCrossing{{Rate: 2}, {Rate: 0.5}}}, "at least 2.5 messages per second cross",
		},
	} {
		var out strings.Builder
		splitTraffic(&out, &c.traffic)
		if got := out.String(); !strings.Contains(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
