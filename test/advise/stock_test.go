//go:build broker

package advise_test

import (
	"bufio"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/test/watchdog"
)

// defaultCelery sends tasks with Celery's default settings, which have no confirms. The worker holds the delayed ones.
const defaultCelery = `
import os, time
from celery import Celery
app = Celery(broker=os.environ["AMQP_URL"])
while True:
    app.send_task("record", queue="tasks.default")
    app.send_task("record", queue="tasks.default", countdown=60)
    print("sent", flush=True)
    time.sleep(0.1)
`

// Celery with task events that nothing reads, Spring AMQP with a retry loop and with calls, and MQTT clients get no warning.
func TestHealthyStockApplications(t *testing.T) {
	install := exec.Command("../e2e/testdata/stock/install")
	install.Stderr = os.Stderr
	directory, err := install.Output()
	if err != nil {
		t.Fatal(err)
	}
	for _, version := range strings.Split(*releases, ",") {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			_ = listener.Close()
			s := newStage(t, version, "stock", "--plugins", plugins+",rabbitmq_mqtt", "--erl-args",
				fmt.Sprintf("-rabbitmq_mqtt tcp_listeners [{{127,0,0,1},%d}]", listener.Addr().(*net.TCPAddr).Port))
			s.eval(`application:set_env(rabbit, permit_deprecated_features, #{transient_nonexcl_queues => true}).`)
			mqtt := fmt.Sprintf("mqtt://%s@%s", url.UserPassword(s.broker.Username, s.broker.Password), listener.Addr())
			var lines []*atomic.Int64
			run := func(address, keys string, command ...string) {
				lines = append(lines, s.runStock(strings.TrimSpace(string(directory)), address, keys, command))
			}
			java := func(class ...string) []string {
				return append([]string{"java", "-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", ".:jars/*"}, class...)
			}
			run(s.broker.AMQP, "", "venv/bin/celery", "-A", "tasks", "worker", "--concurrency", "1", "-E")
			run(s.broker.AMQP, "", "venv/bin/python", "-c", defaultCelery)
			run(s.broker.AMQP, "orders", java("Orders")...)
			run(s.broker.AMQP, "", java("Quotes", "caller")...)
			run(mqtt, "", "venv/bin/python", "devices.py", "device")
			run(mqtt, "", "venv/bin/python", "devices.py", "hub")
			s.runStock(strings.TrimSpace(string(directory)), s.broker.AMQP, "", java("Quotes", "server"))
			s.eventually(3*time.Minute, func() error {
				for i, printed := range lines {
					if printed.Load() < 150 {
						return fmt.Errorf("application %d has printed %d lines", i, printed.Load())
					}
				}
				return nil
			})
			s.must(sample.Sleep(t.Context(), 10*time.Second))
			o, err := (&advisetest.Recording{}).Record(s.sampler, s.broker.Target()).Observe(t.Context(), 30*time.Second)
			s.must(err)
			result := advise.Evaluate(o, advise.Target{Secret: "rabbitmq"})
			t.Logf("%s", report.Text(result))
			if i := position(result, "unroutable"); result.Reaches(advise.Warning) || i < 0 ||
				!strings.Contains(fmt.Sprint(result.Findings[i].Subjects), "celeryev") {
				t.Errorf("expected only notices, and one that names the exchange celeryev")
			}
		})
	}
}

// runStock runs an application of test/e2e/testdata/stock until the test ends, and counts the lines that it prints.
func (s *stage) runStock(directory, address, keys string, words []string) *atomic.Int64 {
	command := exec.Command(words[0], words[1:]...)
	command.Dir, command.SysProcAttr = directory, &syscall.SysProcAttr{Setpgid: true}
	command.Env = append(os.Environ(), "AMQP_URL="+address, "KEYS="+keys)
	out, err := command.StdoutPipe()
	s.must(err)
	s.must(command.Start())
	watchdog.Guard(s.T, command.Process.Pid)
	s.Cleanup(func() {
		_ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL)
		_ = command.Wait() // it was killed
	})
	var lines atomic.Int64
	go func() {
		for scanner := bufio.NewScanner(out); scanner.Scan(); {
			lines.Add(1)
		}
	}()
	return &lines
}
