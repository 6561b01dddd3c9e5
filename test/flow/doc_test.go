// Package flow_test compares the model of traffic with a known load on real brokers. Its tests have the build tag broker.
package flow_test
