module github.com/warren-mq/warren/client

go 1.27.0

require (
	github.com/fsnotify/fsnotify v1.10.1
	github.com/klauspost/compress v1.21.1
	github.com/rabbitmq/amqp091-go v1.17.0
	go.uber.org/goleak v1.3.0
	golang.org/x/sync v0.25.0
	golang.org/x/time v0.16.0
	pgregory.net/rapid v1.3.0
)

require golang.org/x/sys v0.13.0 // indirect
