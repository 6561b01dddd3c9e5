package broker

import (
	"strings"
	"testing"
)

func TestEnvironment(t *testing.T) {
	for name, want := range map[string]string{
		"RABBITMQ_MAX_NUMBER_OF_PROCESSES": "", "RABBITMQ_DISTRIBUTION_BUFFER_SIZE": "", "AWS_REGION": "", "HTTP_PROXY": "",
		"RABBITMQ_MNESIA_DIR": "volume", "RABBITMQ_NODENAME": "find each other", "RABBITMQ_VM_MEMORY_HIGH_WATERMARK": "memory.highWatermark",
		"ERL_EPMD_PORT": "port", "RABBITMQ_SERVER_ERL_ARGS": "replace", "RABBITMQ_IO_THREAD_POOL_SIZE": "has no effect",
		"LDAP_PASSWORD": "in plain text", "aws_secret_access_key": "in plain text",
	} {
		if got := EnvironmentFault(name); want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
