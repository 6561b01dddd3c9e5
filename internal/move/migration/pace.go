package migration

import "time"

// RabbitMQ does not bound how fast a shovel is, but it ends one after a number of messages. So where only so many may be fetched in a second, a long queue is
// fetched in portions. What is short is not: a queue comes to its end only while it is fetched from without a pause.

const (
	// portion is how long the messages of one shovel last. Each new one costs three requests, and the time of a connection.
	portion = 10 * time.Second
	// muchTooLong a queue is for a shovel without a bound when it holds what may be fetched in that time.
	muchTooLong = time.Minute
)

// long tells whether an old queue holds more than may be fetched in a second. What the broker does not say is long.
func (p *pass) long(queue string) bool {
	return p.holdsMoreThan(queue, time.Second)
}

// tooLong tells whether an old queue surely holds more than a shovel without a bound may fetch.
func (p *pass) tooLong(queue string) bool {
	old := p.source[queue]
	return old != nil && old.Messages != nil && p.holdsMoreThan(queue, muchTooLong)
}

func (p *pass) holdsMoreThan(queue string, worth time.Duration) bool {
	most, old := p.in.Object.Spec.MessagesPerSecond, p.source[queue]
	return most != nil && old != nil && (old.Messages == nil || float64(*old.Messages) > float64(*most)*worth.Seconds())
}

// portionOf a long queue, of which the last portion was ordered at a time, or never. All long queues have the same share.
func (p *pass) portionOf(last time.Time) int64 {
	queues := 0
	for i, step := range p.ledger {
		if (step == Flipped || step == HandsOver) && p.long(p.name(i)) {
			queues++
		}
	}
	lasts := min(max(p.in.Now.Sub(last), portion), 2*portion) // Warren looks every few seconds
	if last.IsZero() {
		lasts = portion
	}
	return max(1, int64(float64(*p.in.Object.Spec.MessagesPerSecond)*lasts.Seconds())/int64(max(1, queues)))
}
