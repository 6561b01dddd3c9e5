package object

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Intent is the object as it is to be applied: plain data, with a hash of itself, without status and other fields that only a server sets.
func Intent(o Object) (map[string]any, error) {
	intent, err := Plain(o)
	if err != nil {
		return nil, err
	}
	sum, err := shapeHash(o)
	if err != nil {
		return nil, err
	}
	metadata := intent["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	if annotations == nil {
		annotations = map[string]any{}
		metadata["annotations"] = annotations
	}
	annotations[v1alpha1.AnnotationApplied] = hex.EncodeToString(sum[:12])
	return intent, nil
}

// Applying returns the plan that applies one object. live is nil if the object does not exist.
func Applying[T any, P interface {
	*T
	Object
}](wanted, live P) (Plan, error) {
	intent, err := Intent(wanted)
	plan := Plan{Apply: []map[string]any{intent}}
	if live != nil {
		plan.Live = map[Key]Object{KeyOf(wanted): live}
	}
	return plan, err
}

// shapeHash is the hash of an intent. Of a Secret it covers the keys and not the values, which are compared anyway:
// annotations are shown in places where Secrets are not, and a password that a person chose can be guessed from its hash.
// It omits the resource version, which only guards the write.
func shapeHash(o Object) (sum [sha256.Size]byte, err error) {
	bare := o.DeepCopyObject().(Object)
	bare.SetResourceVersion("")
	if secret, ok := bare.(*corev1.Secret); ok {
		for key := range secret.Data {
			secret.Data[key] = []byte{}
		}
	}
	hashed, err := Plain(bare)
	if err != nil {
		return sum, err
	}
	text, err := json.Marshal(hashed)
	if err != nil {
		return sum, err
	}
	return sha256.Sum256(text), nil
}

// Plain is the object as plain data, without the fields that only a server sets.
func Plain(o Object) (map[string]any, error) {
	text, err := json.Marshal(o)
	if err != nil {
		return nil, err
	}
	out := map[string]any{}
	if err := json.Unmarshal(text, &out); err != nil {
		return nil, err
	}
	return withoutServerFields(out), nil
}

func withoutServerFields(m map[string]any) map[string]any {
	delete(m, "status")
	if metadata, ok := m["metadata"].(map[string]any); ok {
		delete(metadata, "creationTimestamp")
	}
	spec, _ := m["spec"].(map[string]any)
	claims, _ := spec["volumeClaimTemplates"].([]any)
	for _, claim := range claims {
		withoutServerFields(claim.(map[string]any))
	}
	return m
}
