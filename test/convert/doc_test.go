// Package convert_test boots a real RabbitMQ node for each output of warren convert, and logs in with the credentials of the input.
package convert_test
