package advise

import (
	"slices"
	"time"
)

// Report is the result of all rules. It holds names as the broker reported them: package report escapes them.
type Report struct {
	Cluster       string    `json:"cluster"`
	Version       string    `json:"version"`
	SampledAt     time.Time `json:"sampledAt"`
	SampleSeconds float64   `json:"sampleSeconds"`
	// Findings are ranked by severity, then by the expected effect.
	Findings []Finding `json:"findings"`
	// NotChecked lists the rules that had no data, or only a part of it.
	NotChecked []Gap `json:"notChecked"`
	// Passed lists the rules that had all their data and found nothing.
	Passed []string `json:"passed"`
}

// Gap is a reason why rules could not check everything.
type Gap struct {
	Rules  []string `json:"rules"`
	Reason string   `json:"reason"`
}

// Severity is how urgent a finding is.
type Severity string

// The severities.
const (
	// Critical: the cluster drops messages or blocks publishers.
	Critical Severity = "critical"
	// Warning: the cluster is slower than it could be, or close to a limit.
	Warning Severity = "warning"
	// Notice: worth a review, and possibly intended.
	Notice Severity = "notice"
)

// Severities lists the severities, the highest first.
var Severities = []Severity{Critical, Warning, Notice}

func (s Severity) rank() int { return slices.Index(Severities, s) }

// Reaches reports whether a finding has at least this severity.
func (r Report) Reaches(least Severity) bool {
	return slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Severity.rank() <= least.rank() })
}

// MaxSubjects is the number of subjects that a finding lists.
const MaxSubjects = 10

// Finding is one problem with its remedy.
type Finding struct {
	Rule     string   `json:"rule"`
	Group    string   `json:"group"`
	Severity Severity `json:"severity"`
	Title    string   `json:"title"`
	Evidence string   `json:"evidence"`
	// Subjects are the worst MaxSubjects of SubjectCount.
	Subjects     []Subject `json:"subjects"`
	SubjectCount int       `json:"subjectCount"`
	Effect       string    `json:"effect"`
	Remedy       Remedy    `json:"remedy"`
}

// Subject is a node, queue, exchange, client or class that a finding concerns.
type Subject struct {
	Kind   string `json:"kind"`
	VHost  string `json:"vhost,omitempty"`
	Name   string `json:"name"`
	Detail string `json:"detail"`

	weight float64 // the heaviest come first
}

// Remedy is what to change.
type Remedy struct {
	Text string `json:"text"`
	// Manifest holds YAML documents for kubectl apply.
	Manifest string `json:"manifest,omitempty"`
	// Patch is a JSON merge patch of the WorkloadCluster, and Command applies it.
	Patch   string `json:"patch,omitempty"`
	Command string `json:"command,omitempty"`
}
