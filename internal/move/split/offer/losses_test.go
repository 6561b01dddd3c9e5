package offer

import (
	"fmt"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func offerOfVersion(t *testing.T, text string, spec v1alpha1.WorkloadClusterSpec) *Offer {
	t.Helper()
	version, err := broker.ParseVersion(text)
	if err != nil {
		t.Fatal(err)
	}
	can, err := broker.CapabilitiesOf(version)
	if err != nil {
		t.Fatal(err)
	}
	return Of(&v1alpha1.WorkloadCluster{Spec: spec}, can, desired.Sources{})
}

func TestAVersionThatLosesMessagesHoldsItsClientsBack(t *testing.T) {
	unlimited := []v1alpha1.ConfigLine{{Key: "mqtt.mailbox_soft_limit", Value: "0"}}
	for _, one := range []struct {
		from, to, family string
		config           []v1alpha1.ConfigLine
		accepted         []string
		want             string
	}{
		{from: "4.1.3", to: "4.3.6", family: broker.ProtocolAMQP10, want: "change:amqp10-durable"},
		{from: "4.1.3", to: "4.3.6", family: broker.ProtocolAMQP10, accepted: []string{"change:amqp10-durable"}},
		{from: "4.1.3", to: "4.3.6", family: "AMQP 0-9-1"},
		{from: "3.13.7", to: "4.3.6", family: broker.ProtocolAMQP10},
		{from: "3.10.8", to: "4.3.6", family: "MQTT", want: "setting:mqtt.mailbox_soft_limit"},
		{from: "3.10.8", to: "4.3.6", family: "Web MQTT", want: "setting:mqtt.mailbox_soft_limit"},
		{from: "3.10.8", to: "4.3.6", family: "MQTT", config: unlimited},
		{from: "3.13.7", to: "4.3.6", family: "MQTT"},
	} {
		plugins := []string{"rabbitmq_mqtt"}
		comparison := Comparison{
			From:     offerOfVersion(t, one.from, v1alpha1.WorkloadClusterSpec{Plugins: plugins}),
			To:       offerOfVersion(t, one.to, v1alpha1.WorkloadClusterSpec{Plugins: plugins, Config: one.config}),
			Accepted: one.accepted,
		}

		got := ""
		for _, gap := range comparison.Gaps(Client{User: "app", VHost: "/", Family: one.family, Plain: true}) {
			if gap.Weight == Differs {
				got += gap.ID
			}
		}
		if got != one.want {
			t.Errorf("%+v has the gaps %q", one, got)
		}
	}
}

func TestANewTargetGetsTheSettingThatPreventsALoss(t *testing.T) {
	mqtt := v1alpha1.WorkloadClusterSpec{Plugins: []string{"rabbitmq_mqtt"}}
	own := v1alpha1.WorkloadClusterSpec{Config: []v1alpha1.ConfigLine{{Key: "mqtt.mailbox_soft_limit", Value: "9"}}}
	for _, one := range []struct {
		from           string
		source, target v1alpha1.WorkloadClusterSpec
		want           string
	}{
		{from: "3.10.8", source: mqtt, want: "[{mqtt.mailbox_soft_limit 0}]"},
		{from: "3.10.8", source: mqtt, target: own, want: "[]"},
		{from: "3.10.8", want: "[]"},
		{from: "3.13.7", source: mqtt, want: "[]"},
	} {
		_, lines := offerOfVersion(t, "4.3.6", one.target).Inherit(offerOfVersion(t, one.from, one.source), 1<<24)
		if got := fmt.Sprint(lines); got != one.want {
			t.Errorf("%+v inherits %s", one, got)
		}
	}
}
