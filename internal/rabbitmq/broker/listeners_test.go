package broker

import "testing"

func TestTheConnectionLimitCountsEachListenerSeparately(t *testing.T) {
	on := func(name, protocol string) Connection { return Connection{Node: "n", Name: name, Protocol: protocol} }
	amqp := on("10.0.0.1:1 -> 10.0.0.9:5672", "AMQP 0-9-1")
	mqtt := on("10.0.0.1:2 -> 10.0.0.9:1883", "MQTT 3.1.1")
	for _, one := range []struct {
		name, version string
		connections   []Connection
		want          int64
	}{
		{"both versions of AMQP", "4.3.6", []Connection{amqp, on("10.0.0.1:2 -> 10.0.0.9:5672", "AMQP 1-0")}, 2},
		{"with and without TLS", "4.3.6", []Connection{amqp, on("10.0.0.1:2 -> 10.0.0.9:5671", "AMQP 0-9-1")}, 1},
		{"two nodes", "4.3.6", []Connection{amqp, {Node: "other", Name: "10.0.0.1:2 -> 10.0.0.8:5672"}}, 1},
		{"IPv6", "4.3.6", []Connection{amqp, on("[fd00::1]:2 -> [fd00::9]:5672", "AMQP 0-9-1")}, 2},
		{"MQTT", "3.11.12", []Connection{mqtt}, 0},
		{"MQTT before 3.11.12", "3.11.11", []Connection{mqtt}, 1},
		{"WebSockets", "3.10.8", []Connection{on("10.0.0.1:2 -> 10.0.0.9:15675", "Web MQTT 3.1.1")}, 0},
		{"a shovel", "3.10.8", []Connection{on("<rabbit@n.1.2.0>", "Direct 0-9-1")}, 0},
		{"sessions of one socket", "3.13.7", []Connection{on(amqp.Name+" (1)", "AMQP 1-0"), on(amqp.Name+" (2)", "AMQP 1-0")}, 1},
		{"AMQP without statistics", "3.13.7", []Connection{on(amqp.Name, "")}, 1},
		{"MQTT without statistics", "3.13.7", []Connection{on(mqtt.Name, "")}, 0},
	} {
		version, _ := ParseVersion(one.version)
		can, _ := CapabilitiesOf(version)
		if got := can.BusiestListeners(one.connections)["n"]; got != one.want {
			t.Errorf("%s: %d connections count, want %d", one.name, got, one.want)
		}
	}
}
