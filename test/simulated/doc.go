// Package simulated tests scenarios on whole clusters in virtual time, where timeouts and restarts cost almost nothing. Tests of the CLI,
// of signals and of the kernel need real processes, and are in test/e2e.
package simulated
