package job

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// Plan is all that was decided of a run when it was launched: its pods read it, and all of its objects are made of it. It holds
// no secret.
type Plan struct {
	// RunID of the run; its vhost and user are named after it.
	RunID string `json:"runID"`
	// Pods that share the load.
	Pods int `json:"pods"`
	// Namespace of the ConfigMaps: Control, in which pods meet and say how they ended; Exchange, in which the first pod gets what the
	// others measured, "" where there are none; and Measured, in which it hands back, one for each scenario.
	Namespace string   `json:"namespace"`
	Control   string   `json:"control"`
	Exchange  string   `json:"exchange,omitempty"`
	Measured  []string `json:"measured"`
	// URI for AMQP without credentials, as `warren bench --uri` takes it, Management API, and the Prometheus endpoints of all nodes.
	URI        string   `json:"uri"`
	Management string   `json:"management"`
	Prometheus []string `json:"prometheus"`
	// BrokerHosts are the Kubernetes nodes on which the broker runs.
	BrokerHosts []string `json:"brokerHosts,omitempty"`
	// AllowProduction as the spec has it.
	AllowProduction bool `json:"allowProduction,omitempty"`
	// Fingerprint as far as the operator knows it.
	Fingerprint bench.Fingerprint `json:"fingerprint"`
	Scenarios   []bench.Scenario  `json:"scenarios"`
	// Link is the speed of the network link of each node of the broker, as 10Gbit; "" when nobody said it.
	Link string `json:"link,omitempty"`
	// Brokers are the pods of the broker whose control groups are sampled; none if they are not to be.
	Brokers []BrokerPod `json:"brokers,omitempty"`
	// Store says where the run is kept on the volume; nil without one.
	Store *Store `json:"store,omitempty"`
	// Template of the pods, for the manager.
	Template Template `json:"template"`
}

// Template is how the pods are run.
type Template struct {
	Image string `json:"image"`
	// Cluster that is measured, and Claim of the volume for results; "" without one.
	Cluster   string                 `json:"cluster"`
	Claim     string                 `json:"claim,omitempty"`
	Generator v1alpha1.GeneratorSpec `json:"generator"`
	// TLS: the broker is spoken to with it.
	TLS bool `json:"tls,omitempty"`
}

// CAFile is where the pods find what the broker's certificate is checked against; "" without TLS.
func (t Template) CAFile() string {
	if !t.TLS {
		return ""
	}
	return BrokerFolder + "/" + desired.KeyCA
}

// BrokerPod is a pod of the broker, its container, and the Erlang name of its node.
type BrokerPod struct {
	Pod       string `json:"pod"`
	Container string `json:"container"`
	Node      string `json:"node"`
}

// Store says where a run is kept on a volume.
type Store struct {
	// Benchmark is the folder of all its runs, Folder that of this run in it.
	Benchmark string `json:"benchmark"`
	Folder    string `json:"folder"`
	// Limit of runs that are kept, this one included.
	Limit int `json:"limit"`
	// MaxRegression of the gate, for the report.
	MaxRegression float64 `json:"maxRegression,omitempty"`
}

// KeyPlan of the ConfigMap with the plan.
const KeyPlan = "plan.json"

// DecodePlan reads a plan.
func DecodePlan(text []byte) (Plan, error) {
	var p Plan
	if err := json.Unmarshal(text, &p); err != nil {
		return Plan{}, fmt.Errorf("the plan of the run: %w", err)
	}
	if p.RunID == "" || p.Pods < 1 || p.Template.Image == "" || p.Template.Cluster == "" || len(p.Scenarios) == 0 ||
		len(p.Measured) != len(p.Scenarios) || p.Pods > 1 && p.Exchange == "" {
		return Plan{}, fmt.Errorf("the plan of the run is incomplete")
	}
	return p, nil
}

// TenantPassword of the run's user. Whoever has the administrator's password can tell it, and nobody else, so that it need
// not be kept anywhere for the pods to agree on it.
func TenantPassword(runID, adminPassword string) string {
	mac := hmac.New(sha256.New, []byte(adminPassword))
	mac.Write([]byte("warren bench " + runID))
	return hex.EncodeToString(mac.Sum(nil))
}

// Ending says how a pod ended.
type Ending struct {
	// Code is Done, Refused, Failed or Stopped.
	Code string `json:"code"`
	// Message says why, without secrets.
	Message string `json:"message,omitempty"`
	// Folder in which the run is kept on the volume, and why it is not; both are "" where nothing is to be kept.
	Folder     string `json:"folder,omitempty"`
	StoreFault string `json:"storeFault,omitempty"`
}

// The codes of endings.
const (
	Done    = "Done"
	Refused = "Refused"
	Failed  = "Failed"
	// Stopped: it was told to end, because another pod did or the Job was deleted.
	Stopped = "Stopped"
)

// KeyAbandoned is in the control ConfigMap when the Benchmark is being deleted: nobody wants what a run that is cut short has measured.
const KeyAbandoned = "abandoned"

// EndingKey of a pod in the control ConfigMap.
func EndingKey(pod int) string { return fmt.Sprintf("ending-%d", pod) }

// ArrivalKey of a pod in the control ConfigMap: at which step it is, and since when.
func ArrivalKey(pod int) string { return fmt.Sprintf("arrival-%d", pod) }

// EndingsOf a control ConfigMap, by pod.
func EndingsOf(data map[string]string, pods int) map[int]Ending {
	out := map[int]Ending{}
	for pod := range pods {
		var e Ending
		if text, found := data[EndingKey(pod)]; found && json.Unmarshal([]byte(text), &e) == nil {
			out[pod] = e
		}
	}
	return out
}
