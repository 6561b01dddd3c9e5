//go:build e2e && (!suite || suite_upgrade_long)

package e2e_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
)

// The descriptors of AMQP 1.0.
const (
	amqpOpen, amqpBegin, amqpAttach, amqpFlow = 0x10, 0x11, 0x12, 0x13
	amqpSource, amqpTarget                    = 0x28, 0x29
	saslMechanisms, saslInit, saslOutcome     = 0x40, 0x41, 0x44
)

// The type codes of AMQP 1.0.
const (
	amqpNull, amqpTrue, amqpFalse      = "\x40", "\x41", "\x42"
	amqpBinary, amqpString, amqpSymbol = 0xa0, 0xa1, 0xa3
)

// oldClient does what clients of RabbitMQ 3.13 could. It writes its own frames, because libraries cannot send an undescribed filter.
type oldClient struct {
	socket         net.Conn
	user, password string
	// queues is the prefix of a queue's address that this version accepts without a permit.
	queues string
}

// habit is something that only works if a change of the upgrade table was neutralised.
type habit struct {
	change string
	port   int
	try    func(oldClient) error
}

// habits need the queue "returned" and the stream "log".
var habits = []habit{
	{"amqp10-sessions", 5672, func(c oldClient) error { return c.begin(70) }},
	{"amqp10-links", 5672, func(c oldClient) error { return c.attachSenders(300, c.queues+"returned") }},
	{"amqp10-addresses", 5672, func(c oldClient) error { return c.attachSenders(1, "/amq/queue/returned") }},
	{"amqp10-filters", 5672, oldClient.filterStream},
	{"mqtt-packet-size", 1883, func(c oldClient) error { return c.publishPacket(20_000_000) }},
}

// modestHabits stay within the defaults of every version.
var modestHabits = []habit{
	{"amqp10-links", 5672, func(c oldClient) error { return c.attachSenders(1, c.queues+"returned") }},
	{"mqtt-packet-size", 1883, func(c oldClient) error { return c.publishPacket(1000) }},
}

func amqpText(code byte, text string) string { return string([]byte{code, byte(len(text))}) + text }

func amqpUint(n int) string { return string(binary.BigEndian.AppendUint32([]byte{0x70}, uint32(n))) }

func amqpList(descriptor byte, fields ...string) string {
	body := ""
	for _, field := range fields {
		body += field
	}
	return string([]byte{0, 0x53, descriptor, 0xc0, byte(len(body) + 1), byte(len(fields))}) + body
}

func amqpFrame(kind byte, channel int, body string) string {
	head := append(binary.BigEndian.AppendUint32(nil, uint32(len(body)+8)), 2, kind)
	return string(binary.BigEndian.AppendUint16(head, uint16(channel))) + body
}

// exchange sends some bytes, and expects frames with the given descriptors. It returns the body of the last.
func (c oldClient) exchange(sent string, descriptors ...byte) (body []byte, err error) {
	if _, err := io.WriteString(c.socket, sent); err != nil {
		return nil, err
	}
	for head := make([]byte, 8); len(descriptors) > 0; {
		if _, err := io.ReadFull(c.socket, head); err != nil {
			return nil, err
		}
		size := binary.BigEndian.Uint32(head)
		if bytes.HasPrefix(head, []byte("AMQP")) || size <= 8 { // a protocol header or a heartbeat
			continue
		}
		body = make([]byte, size-8)
		if _, err := io.ReadFull(c.socket, body); err != nil {
			return nil, err
		}
		if !bytes.HasPrefix(body, []byte{0, 0x53, descriptors[0]}) {
			return nil, fmt.Errorf("the broker answered %q", body)
		}
		descriptors = descriptors[1:]
	}
	return body, nil
}

// begin logs in, and begins some sessions.
func (c oldClient) begin(sessions int) error {
	_, err := c.exchange("AMQP\x03\x01\x00\x00", saslMechanisms)
	if err == nil {
		login := amqpList(saslInit, amqpText(amqpSymbol, "PLAIN"), amqpText(amqpBinary, "\x00"+c.user+"\x00"+c.password))
		_, err = c.exchange(amqpFrame(1, 0, login), saslOutcome)
	}
	if err == nil {
		open := amqpList(amqpOpen, amqpText(amqpString, "old"), amqpText(amqpString, "vhost:/"), amqpUint(65536))
		_, err = c.exchange("AMQP\x00\x01\x00\x00"+amqpFrame(0, 0, open), amqpOpen)
	}
	for i := 0; i < sessions && err == nil; i++ {
		_, err = c.exchange(amqpFrame(0, i, amqpList(amqpBegin, amqpNull, amqpUint(0), amqpUint(100), amqpUint(100))), amqpBegin)
	}
	return err
}

func attachFrame(handle int, isReceiver, source, target string) string {
	return amqpFrame(0, 0, amqpList(amqpAttach, amqpText(amqpString, fmt.Sprint("link-", handle)), amqpUint(handle), isReceiver,
		"\x50\x00", "\x50\x00", source, target, amqpNull, amqpNull, amqpUint(0)))
}

// attachSenders expects credit for each link.
func (c oldClient) attachSenders(links int, address string) error {
	err := c.begin(1)
	for i := 0; i < links && err == nil; i++ {
		_, err = c.exchange(attachFrame(i, amqpFalse, amqpList(amqpSource), amqpList(amqpTarget, amqpText(amqpString, address))),
			amqpAttach, amqpFlow)
	}
	return err
}

// filterStream expects its filter among those that the broker reports as effective.
func (c oldClient) filterStream() error {
	const name = "rabbitmq:stream-offset-spec"
	if err := c.begin(1); err != nil {
		return err
	}
	pair := amqpText(amqpSymbol, name) + amqpText(amqpString, "first")
	filter := string([]byte{0xc1, byte(len(pair) + 1), 2}) + pair
	fields := slices.Concat([]string{amqpText(amqpString, c.queues+"log")}, slices.Repeat([]string{amqpNull}, 6), []string{filter})
	answer, err := c.exchange(attachFrame(0, amqpTrue, amqpList(amqpSource, fields...), amqpList(amqpTarget)), amqpAttach)
	if err == nil && !bytes.Contains(answer, []byte(name)) {
		return errors.New("the broker ignores the filter")
	}
	return err
}

// publishPacket sends a payload of this many bytes with MQTT 3.1.1 and QoS 1.
func (c oldClient) publishPacket(size int) error {
	text := func(s string) string { return string(binary.BigEndian.AppendUint16(nil, uint16(len(s)))) + s }
	for _, step := range []struct {
		kind         byte
		body, answer string
	}{
		{0x10, text("MQTT") + "\x04\xc2\x00\x00" + text("old") + text(c.user) + text(c.password), "\x20\x02\x00\x00"},
		{0x32, text("large") + "\x00\x01" + string(make([]byte, size)), "\x40\x02\x00\x01"},
	} {
		packet := append(binary.AppendUvarint([]byte{step.kind}, uint64(len(step.body))), step.body...)
		for part := range slices.Chunk(packet, 64<<10) { // a forwarded port takes at most 16 MiB in one write
			if _, err := c.socket.Write(part); err != nil {
				return err
			}
		}
		answer := make([]byte, len(step.answer))
		if _, err := io.ReadFull(c.socket, answer); err != nil {
			return err
		}
		if string(answer) != step.answer {
			return fmt.Errorf("the broker answered %q", answer)
		}
	}
	return nil
}
