package object

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
)

// Satisfied tells whether what is there has all of the intent, its hash included.
func Satisfied(intent map[string]any, there Object) (bool, error) {
	have, err := Plain(there)
	if err != nil {
		return false, err
	}
	// A typed object read from a cache does not carry its kind.
	have["apiVersion"], have["kind"] = intent["apiVersion"], intent["kind"]
	return contains(have, intent), nil
}

// contains tells whether have holds everything that want says. Lists of named items may hold further items.
func contains(have, want any) bool {
	switch w := want.(type) {
	case nil:
		return true
	case map[string]any:
		h, ok := have.(map[string]any)
		if !ok {
			return false // also when w is empty: "emptyDir: {}" says something
		}
		for key, value := range w {
			if !contains(h[key], value) {
				return false
			}
		}
		return true
	case []any:
		h, _ := have.([]any)
		return containsList(h, w)
	}
	return have == want
}

func containsList(have, want []any) bool {
	if len(want) > 0 && itemName(want[0]) != "" {
		for _, w := range want {
			if !slices.ContainsFunc(have, func(h any) bool { return itemName(h) == itemName(w) && contains(h, w) }) {
				return false
			}
		}
		return true
	}
	return slices.EqualFunc(have, want, contains)
}

func itemName(item any) string {
	m, _ := item.(map[string]any)
	name, _ := m["name"].(string)
	return name
}

// Fingerprint is a hash of the values that an object has in the fields of an intent. It is equal for two versions of an object that
// differ only in other fields.
func Fingerprint(intent map[string]any, o Object) ([sha256.Size]byte, error) {
	have, err := Plain(o)
	if err != nil {
		return [sha256.Size]byte{}, err
	}
	delete(have, "apiVersion") // a typed object may not carry its kind
	delete(have, "kind")
	text, err := json.Marshal(project(have, intent))
	return sha256.Sum256(text), err
}

// project is the part of have that contains compares with want.
func project(have, want any) any {
	switch w := want.(type) {
	case map[string]any:
		h, ok := have.(map[string]any)
		if !ok {
			return have
		}
		out := map[string]any{}
		for key, value := range w {
			out[key] = project(h[key], value)
		}
		return out
	case []any:
		h, _ := have.([]any)
		return projectList(h, w)
	}
	return have
}

func projectList(have, want []any) (out []any) {
	switch {
	case len(want) > 0 && itemName(want[0]) != "":
		for _, w := range want {
			for _, h := range have {
				if itemName(h) == itemName(w) {
					out = append(out, project(h, w))
				}
			}
		}
	case len(have) == len(want):
		for i := range have {
			out = append(out, project(have[i], want[i]))
		}
	default:
		return have
	}
	return out
}
