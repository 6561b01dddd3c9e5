package broker

import (
	"regexp"
	"slices"
)

// passwordKey matches the names of secret settings that secretWords does not: mqtt.default_pass, management.oauth_client_secret,
// STOMP's passcode, and inline private keys.
var passwordKey = regexp.MustCompile(`(_(pass|password|secret)|(^|\.)passcode|\.key\.\w*PrivateKey\w*)$`)

// HoldsPassword reports whether a line holds a secret although ConfigFault accepts its key.
func HoldsPassword(line ConfigLine) bool {
	parts := segments(line.Key)
	return passwordKey.MatchString(line.Key) && !slices.Contains(secretWords, parts[len(parts)-1]) && refused(line.Key) == "" &&
		line.Value != "none"
}

// AdvancedPasswords names the settings of an advanced.config that hold a secret although AdvancedFaults accepts them.
func AdvancedPasswords(text string) (names []string) {
	whole, err := parseTerm(text)
	if err != nil {
		return nil
	}
	for _, part := range whole.parts {
		if application, settings, ok := pair(part); ok {
			names = append(names, passwordsIn(application, settings)...)
		}
	}
	return names
}

func passwordsIn(path string, t term) (names []string) {
	if key, value, ok := pair(t); ok {
		path += "." + key
		if (value.kind == stringTerm || value.kind == binaryTerm) && ownedSettings[path] == "" && HoldsPassword(ConfigLine{Key: path}) {
			return []string{path}
		}
	}
	for _, part := range t.parts {
		names = append(names, passwordsIn(path, part)...)
	}
	return names
}
