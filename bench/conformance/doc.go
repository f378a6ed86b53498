// Package conformance drives clients of the live views, written in any language, through faults against three real nodes.
// docs/reference/conformance.md describes the steps, and the adapter that wraps a client.
//
// Each adapter has a trial: its own users, conversations and proxy. Trials run concurrently on one cluster, and wait for each other only
// where a step disturbs that cluster. A step compares what the client shows with what the server has, and waits until they agree.
//
// TestStepsCatchPlantedBugs in test/e2e/sdks proves that each step can fail.
package conformance
