package desired

import "regexp"

// bootDefinitions matches the settings that import definitions at boot, by their names in rabbitmq.conf and advanced.config.
var bootDefinitions = regexp.MustCompile(`(?m)^((management\.)?load_definitions|definitions\.(local\.path|https\.url))\b|` +
	`\{\s*(load_definitions|definitions)\s*,`)

// ImportsAtBoot reports whether the nodes import definitions when they start.
func (c Configuration) ImportsAtBoot() bool { return bootDefinitions.MatchString(c.files.settings()) }
