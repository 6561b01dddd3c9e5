package broker

import (
	"context"
	"encoding/json"
	"slices"
)

// ProtectedTag is the tag of users that the management API neither changes nor deletes, on brokers with Capabilities.ProtectsUsers.
const ProtectedTag = "protected"

// Protected reports whether a user exists and has the tag ProtectedTag.
func (l *Login) Protected() bool { return l != nil && slices.Contains(l.Tags, ProtectedTag) }

// Unprotect removes ProtectedTag from a user that has it, and changes nothing else. Only a definitions import can write such a user.
func Unprotect(ctx context.Context, api Definer, name string, have *Login) error {
	if !have.Protected() {
		return nil
	}
	type user struct {
		Name    string   `json:"name"`
		Hash    string   `json:"password_hash"`
		Hashing string   `json:"hashing_algorithm,omitempty"`
		Tags    []string `json:"tags"`
	}
	tags := slices.DeleteFunc(slices.Clone(have.Tags), func(tag string) bool { return tag == ProtectedTag })
	document, err := json.Marshal(map[string][]user{"users": {{name, have.Hash, have.Hashing, tags}}})
	if err != nil {
		return err
	}
	return api.Import(ctx, document)
}
