package desired

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The table is whole: names fit a Service, no port is there twice, and every plugin exists.
func TestListeners(t *testing.T) {
	names, ports := map[string]bool{}, map[int32]bool{}
	for _, l := range listeners {
		if len(l.name) > 15 || names[l.name] || ports[l.port] {
			t.Errorf("%+v: the name is too long, or one of the two is there twice", l)
		}
		names[l.name], ports[l.port] = true, true
		for _, plugin := range l.plugins {
			for _, line := range []string{"3.10", "4.3"} {
				v, err := broker.ParseVersion(line)
				if err != nil {
					t.Fatal(err)
				}
				c, err := broker.CapabilitiesOf(v)
				if err != nil {
					t.Fatal(err)
				}
				if fault := c.PluginFault(plugin); fault != "" {
					t.Errorf("%s: %s", l.name, fault)
				}
			}
		}
	}
}

// Clients go on with the port of the Service when a line moves the one of the nodes.
func TestTheServiceFollowsAPortThatMoves(t *testing.T) {
	has := files{
		keyConfig:  "mqtt.listeners.tcp.default = 1884\nmqtt.listeners.ssl.1 = 0.0.0.0:8884\nweb_mqtt.tcp.port = 15999\nstomp.listeners.tcp.local = 127.0.0.1:61000\nstomp.listeners.tcp.all = 61613\n",
		keySources: "stream.listeners.tcp.1 = 5000\nstream.listeners.ssl = none\n",
	}
	want := map[string][2]int32{
		"amqp": {5672, 5672}, "amqps": {5671, 5671}, "mqtt": {1883, 1884}, "mqtts": {8883, 8884}, "web-mqtt": {15675, 15999}, "web-mqtt-tls": {15676, 15676},
		"stomp": {61613, 61613}, "stomps": {61614, 61614}, "stream": {5552, 5000}, "stream-tls": {5551, 5551}, "prometheus": {15692, 15692}, "prometheus-tls": {15691, 15691},
	}
	spec := v1alpha1.WorkloadClusterSpec{Plugins: []string{"rabbitmq_web_mqtt", "rabbitmq_stomp", "rabbitmq_stream"}}
	ports := servicePorts(has, openTo(spec, ways{plain: true, tls: true}, forClients, forMonitoring))
	for _, p := range ports {
		if got := [2]int32{p.Port, p.TargetPort.IntVal}; got != want[p.Name] {
			t.Errorf("%s leads from %d to %d, want %v", p.Name, got[0], got[1], want[p.Name])
		}
	}
	if len(ports) != len(want) {
		t.Errorf("%d ports, want %d", len(ports), len(want))
	}
}

func TestPluginsOpenPortsForClients(t *testing.T) {
	for _, c := range []struct {
		plugins []string
		want    []int32
	}{
		{nil, []int32{5672}},
		{[]string{"rabbitmq_shovel"}, []int32{5672}},
		{[]string{"rabbitmq_mqtt", "rabbitmq_stream"}, []int32{5672, 1883, 5552}},
		{[]string{"rabbitmq_web_stomp"}, []int32{5672, 61613, 15674}},
	} {
		var got []int32
		for _, p := range servicePorts(nil, openTo(v1alpha1.WorkloadClusterSpec{Plugins: c.plugins}, ways{plain: true}, forClients)) {
			got = append(got, p.Port)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%v: ports %v, wanted %v", c.plugins, got, c.want)
		}
	}
}
