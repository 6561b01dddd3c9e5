package broker

// Losses are a node's own counters of the messages that its queues did not keep, since it started. Unlike the statistics of the
// management API they are never late, and include all protocols, but they name no queue.
type Losses struct {
	// These count the messages that were dropped because their queue has no dead-letter exchange, by cause.
	AtLengthLimit, AtDeliveryLimit, Rejected, Expired Number
	// AllRejected includes the rejected messages that were dead-lettered.
	AllRejected Number
	// Unconfirmed counts the messages whose publishers asked for a confirm and got none: they were refused, or are still in flight.
	Unconfirmed Number
}

func (m Metrics) losses() Losses {
	value := func(key string) Number { return NumberOf(m.Value(key)) }
	asked, confirmed := value("receivedForConfirmTotal"), value("confirmedTotal")
	return Losses{
		AtLengthLimit: value("droppedAtLengthLimitTotal"), AtDeliveryLimit: value("droppedAtDeliveryLimitTotal"),
		Rejected: value("droppedRejectedTotal"), Expired: value("droppedExpiredTotal"), AllRejected: value("rejectedTotal"),
		Unconfirmed: Number{asked.Value - confirmed.Value, asked.Known && confirmed.Known},
	}
}
