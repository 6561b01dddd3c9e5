package broker

import (
	"fmt"
	"strings"
)

// advancedKeys are the keys of rabbitmq.conf for those settings of advanced.config that AdvancedLines translates.
var advancedKeys = map[string]string{
	"rabbit.auth_backends":                   "auth_backends",
	"rabbit.auth_mechanisms":                 "auth_mechanisms",
	"rabbit.default_vhost":                   "default_vhost",
	"rabbit.channel_max":                     "channel_max",
	"rabbit.consumer_timeout":                "consumer_timeout",
	"rabbit.ssl_cert_login_from":             "ssl_cert_login_from",
	"rabbit.default_permissions":             "default_permissions",
	"rabbit.default_user_tags":               "default_user_tags",
	"rabbit.loopback_users":                  "loopback_users",
	"rabbitmq_web_dispatch.auth_backends":    "http_dispatch.auth_backends",
	"rabbitmq_management.path_prefix":        "management.path_prefix",
	"rabbitmq_management.disable_basic_auth": "management.disable_basic_auth",
	"rabbitmq_prometheus.authentication":     "prometheus.authentication",
	"rabbitmq_prometheus.path":               "prometheus.path",
	"kernel.inet_dist_use_interface":         "distribution.listener.interface",
	"osiris.data_dir":                        "stream.data_dir",
}

// AdvancedSetting is a setting of advanced.config in the terms of rabbitmq.conf.
type AdvancedSetting struct {
	// Name is application.setting. It replaces all lines of rabbitmq.conf that have Key, or a key below it.
	Name, Key string
	Lines     []ConfigLine
}

// AdvancedLines translates the settings that decide on access to a node and on where its data is. Of a text with a syntax error it
// returns none: AdvancedFaults reports that.
func AdvancedLines(text string) (out []AdvancedSetting) {
	whole, _ := parseTerm(text)
	for _, part := range whole.parts {
		application, settings, _ := pair(part)
		for _, setting := range settings.parts {
			name, value, _ := pair(setting)
			name = application + "." + name
			if key, known := advancedKeys[name]; known {
				out = append(out, AdvancedSetting{Name: name, Key: key, Lines: linesOf(key, value)})
			}
		}
	}
	return out
}

func linesOf(key string, value term) (lines []ConfigLine) {
	if value.kind == tupleTerm {
		return []ConfigLine{{Key: key, Value: addressOf(value)}}
	}
	if value.kind != listTerm {
		return []ConfigLine{{Key: key, Value: value.text}}
	}
	permissions := []string{"configure", "write", "read"}
	for i, item := range value.parts {
		below, text := item.text, "true" // a set of users or tags
		first, second, isPair := pair(item)
		switch {
		case key == "default_permissions":
			below, text = permissions[i%len(permissions)], item.text
		case strings.HasSuffix(key, "auth_backends"), key == "auth_mechanisms": // a pair has the backend that authenticates first
			below, text = fmt.Sprint(i+1), first+item.text
		case isPair:
			below, text = first, second.text
		}
		lines = append(lines, ConfigLine{Key: key + "." + below, Value: text})
	}
	return lines
}

// addressOf writes an Erlang address, as {127,0,0,1}. Groups of IPv6 keep their digits, which is right for ::1 and ::.
func addressOf(address term) string {
	var numbers []string
	for _, part := range address.parts {
		numbers = append(numbers, part.text)
	}
	if len(numbers) == 4 {
		return strings.Join(numbers, ".")
	}
	return strings.Join(numbers, ":")
}
