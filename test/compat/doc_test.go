// Package compat checks that the releases in released.txt keep working with the current code.
//
// The tests without a build tag open the data directories, snapshots, backups and exports in
// testdata, which the released binaries wrote. They run nodes inside the test process and need
// only Go.
//
// The tests with the build tag e2e build each release from the git history. They run its nodes in
// one cluster with current nodes, and its commands and SDK against the current server. CI runs
// those that are most likely to fail, with the oldest and the newest release. make check-extended
// runs all of them with every release (see released_test.go).
//
// Package stableapi checks the Go and TypeScript API and the script tag of the releases.
package compat

import (
	"os"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	// With huge pages, releases up to 0.5.0 clear 1 GiB of memory at most starts, and these tests start them hundreds of times.
	os.Setenv("CHATNODE_MEMORY_HUGE_PAGES", "false")
	goleak.VerifyTestMain(m)
}
