// Package clustertest runs clusters of real chatnode processes for tests. The nodes use free loopback ports, and
// temporary directories that are removed when the test ends.
//
// The package uses no fixed sleeps. [Until] polls a condition until it is true or a deadline passes. The deadline is
// long enough for a heavily loaded machine.
package clustertest
