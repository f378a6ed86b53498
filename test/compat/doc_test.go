// Package compat checks that the releases in released.txt keep working with the current code.
//
// The tests without a build tag open the data directories, snapshots, backups and exports in
// testdata, which the released binaries wrote. They run nodes inside the test process and need
// only Go.
//
// The tests with the build tag e2e run processes. Some upgrade stored clusters of earlier releases. The
// others build the previous release from the git history, and run its nodes in one cluster with current
// nodes, and its commands and SDK against the current server.
//
// Package stableapi checks the Go and TypeScript API and the script tag of the releases.
package compat

import (
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m)
}
