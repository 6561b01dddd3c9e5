package controllers_test

import (
	"regexp"
	"strconv"
	"strings"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// memberMove matches the vhost, the queue, the node and the direction of a move in the Erlang expression of a Job.
var memberMove = regexp.MustCompile(`\{<<([\d,]*)>>, <<([\d,]*)>>, <<([\d,]*)>>, (true|false)\}`)

// playMembersJob applies the moves of a Job to the fake broker. It reports false for a Job that moves no members of quorum queues.
func playMembersJob(server *brokertest.Server, job *batchv1.Job) bool {
	if !strings.Contains(job.Name, "-members-") {
		return false
	}
	for _, move := range memberMove.FindAllStringSubmatch(strings.Join(job.Spec.Template.Spec.Containers[0].Command, " "), -1) {
		server.SetMember(fromOctets(move[1]), fromOctets(move[2]), fromOctets(move[3]), move[4] == "true")
	}
	return true
}

func fromOctets(list string) string {
	var text []byte
	for code := range strings.SplitSeq(list, ",") {
		if n, err := strconv.ParseUint(code, 10, 8); err == nil {
			text = append(text, byte(n))
		}
	}
	return string(text)
}
