package reconciler

import "sync"

// Memo is what a controller keeps about its objects between reconciles. Its zero value is empty, and it is safe for concurrent use.
// Only one reconcile of an object runs at a time, so that one can read a value and then replace it.
type Memo[K comparable, V any] struct{ all sync.Map }

// Lookup returns the value of a key, and whether it has one.
func (m *Memo[K, V]) Lookup(key K) (V, bool) {
	stored, _ := m.all.Load(key)
	value, found := stored.(V)
	return value, found
}

// Get returns the zero value for a key without one.
func (m *Memo[K, V]) Get(key K) V {
	value, _ := m.Lookup(key)
	return value
}

// Set replaces the value of a key.
func (m *Memo[K, V]) Set(key K, value V) { m.all.Store(key, value) }

// Delete forgets a key.
func (m *Memo[K, V]) Delete(key K) { m.all.Delete(key) }

// All yields every key with its value.
func (m *Memo[K, V]) All(yield func(K, V) bool) {
	m.all.Range(func(key, value any) bool { return yield(key.(K), value.(V)) })
}
