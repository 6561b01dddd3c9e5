package management

import (
	"encoding/json"
	"fmt"
	"html"
	"net/http"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// handlerCrashed is the reason for a status 500 without a body, which RabbitMQ sends when the handler of a request crashes.
const handlerCrashed = "status 500 without a reason: see the log of the broker, or of a proxy in front of it"

// complaint is the body of the broker's own refusals.
type complaint struct {
	Error  string `json:"error"`
	Reason any    `json:"reason"`
}

// failure turns an answer that is not success into an error. Status codes alone prove nothing, since proxies and
// load balancers use the same ones: what is said of an object or of a request must come in the broker's own JSON.
func failure(op string, got answer) error {
	kind, reason := foreignFailure(got.status)
	if said, own := complaintOf(got.body); own {
		kind, reason = said.failure(got.status)
	}
	return &broker.Error{Kind: kind, Op: op, Reason: reason, TooSlow: tooSlow(got.status)}
}

// tooSlow tells whether a status says that there was no time for an answer.
func tooSlow(status int) bool {
	return status == http.StatusGatewayTimeout || status == http.StatusServiceUnavailable || status == http.StatusTooManyRequests
}

// foreignFailure is what a status means without the broker's own JSON.
func foreignFailure(status int) (broker.ErrorKind, string) {
	switch {
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return broker.Unauthorized, "the broker rejected the credentials"
	case status == http.StatusNotFound, status == http.StatusMethodNotAllowed:
		return broker.Unavailable, fmt.Sprintf("status %d, and the response is not from the broker: path escaping broken by a proxy?", status)
	case status == http.StatusInternalServerError:
		return broker.Unavailable, handlerCrashed
	case status >= 300 && status < 400:
		return broker.Unavailable, fmt.Sprintf("status %d: redirects are not followed, so the URL must point directly to the management API", status)
	}
	return broker.Unavailable, fmt.Sprintf("status %d, and the response is not from the broker", status)
}

// failure is what a status means with the broker's own JSON.
func (c complaint) failure(status int) (broker.ErrorKind, string) {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return broker.Unauthorized, c.sentence()
	case http.StatusNotFound:
		if c.hidesObject() {
			return broker.Unauthorized, "the user has no access to this virtual host (the broker reports this as 404)"
		}
		return broker.NotFound, c.sentence()
	case http.StatusBadRequest, http.StatusMethodNotAllowed:
		return broker.Invalid, c.sentence()
	}
	return broker.Unavailable, fmt.Sprintf("status %d: %s", status, c.sentence())
}

func complaintOf(body []byte) (complaint, bool) {
	var said complaint
	if json.Unmarshal(body, &said) != nil || said.Error == "" {
		return complaint{}, false
	}
	return said, true
}

// hidesObject: since 4.3 a user without permission for a vhost gets 404 "not_found", "Not Found", where older
// versions answer 401. A missing object is "Object Not Found" and a missing vhost "vhost_not_found" in all versions.
func (c complaint) hidesObject() bool { return c.Error == "not_found" && c.Reason == "Not Found" }

// sentence is the broker's reason in one line: up to 4.1 it comes HTML-escaped, and validation errors are spread
// over several lines.
func (c complaint) sentence() string {
	reason := spelled(c.Reason)
	if reason == "" {
		reason = c.Error
	}
	reason = oneLine(html.UnescapeString(reason))
	const most = 1000
	if runes := []rune(reason); len(runes) > most {
		reason = string(runes[:most]) + "…"
	}
	return reason
}

// spelled is a reason as text: up to 3.13 an error of AMQP comes as an Erlang tuple, with its sentence as a list of characters.
func spelled(reason any) string {
	parts, isList := reason.([]any)
	if !isList {
		text, _ := reason.(string)
		return text
	}
	var out []string
	letters := ""
	for _, part := range parts {
		if letter, is := part.(float64); is {
			letters += string(rune(letter))
		} else if text := spelled(part); text != "" && text != "amqp_error" && text != "none" {
			out = append(out, text)
		}
	}
	return strings.Join(append(out, letters)[:len(out)+min(len(letters), 1)], ": ")
}

// oneLine joins paragraphs with a colon and folds all other white space.
func oneLine(s string) string {
	var paragraphs []string
	for _, paragraph := range strings.Split(s, "\n\n") {
		if folded := strings.Join(strings.Fields(paragraph), " "); folded != "" {
			paragraphs = append(paragraphs, folded)
		}
	}
	return strings.Join(paragraphs, ": ")
}
