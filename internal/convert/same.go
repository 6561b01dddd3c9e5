package convert

import (
	"regexp"
	"strings"
)

// sameAsWarren matches "path=value" of the fields that no conversion reads, where the value is what the new cluster has anyway.
var sameAsWarren = regexp.MustCompile(`(^|\.)(` + strings.Join([]string{
	`accessModes?(\[\d+\])?=ReadWriteOnce`,
	`podManagementPolicy=Parallel`,
	`updateStrategy\.type=RollingUpdate`,
	`(rbac|serviceAccount|pdb)\.(create|enabled)=true`,
	`pdb\.maxUnavailable=1`,
	`(clustering|peerDiscoveryK8sPlugin)\.(enabled=true|addressType=hostname)`,
	`clusterDomain=cluster\.local`,
	`autoEnableAllFeatureFlags=true`,
	`(imageP|p)ullPolicy=IfNotPresent`,
	`logs=-`,
	`(managerP|p)ortEnabled=true`,
	`portNames\.amqp=amqp`,
	`(dist(Port)?=25672|epmd(Port)?=4369)`,
	`(hostNetwork|enableServiceLinks|enableLoopbackUser)=false`,
	`sessionAffinity=None`,
	`dnsPolicy=ClusterFirst`,
	`persistentVolumeClaimRetentionPolicy\.when\w+=Retain`,
	`\w*[sS]ecurityContext\.((enabled|runAsNonRoot|readOnlyRootFilesystem)=true|(privileged|allowPrivilegeEscalation)=false|` +
		`seccompProfile\.type=RuntimeDefault|capabilities\.drop\[\d+\]=ALL|fsGroupChangePolicy=OnRootMismatch)`,
}, "|") + `)$`)

// noteSame accounts for the unread fields that lose nothing, so that the report does not list them as not carried over.
func (l *ledger) noteSame(n *node) {
	switch {
	case n.noted:
	case sameAsWarren.MatchString(n.path + "=" + n.text()):
		l.note(Redundant, n, repeatsWarren)
	default:
		for _, child := range n.children() {
			l.noteSame(child)
		}
	}
}

// qualifyPartlyCarried corrects the notes of a field that went to one of its places but not to another.
func (l *ledger) qualifyPartlyCarried() {
	carried := map[[2]string]string{}
	for _, field := range l.carried {
		carried[[2]string{field.from.source, field.from.path}] = field.to
	}
	for i, n := range l.notes {
		if to := carried[[2]string{n.Source, n.Path}]; to == "spec.pod.labels" && n.Outcome == NotCarried {
			l.notes[i].Outcome, l.notes[i].Text = Changed, "it is only in "+to+", because "+n.Text
		}
	}
}
