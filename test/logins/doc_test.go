// Package logins proves on real brokers that a plan finds the logins that a target would reject, and that its fixes admit them.
package logins
