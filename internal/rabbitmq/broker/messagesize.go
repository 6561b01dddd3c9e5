package broker

// AverageSize is the mean size of the bodies in a queue, so its largest message has at least that size. It is 0 if that is unknown.
// The size is some seconds older than the count, so the mean can be too high while a queue drains.
func (q *Queue) AverageSize() int64 {
	if q.Type == Stream || q.MessageBytes == nil || q.Messages == nil || *q.Messages <= 0 {
		return 0
	}
	return *q.MessageBytes / *q.Messages
}
