// Package require skips tests whose preconditions are not met: a tool such as a browser or the git
// history is missing, or the test is too slow for a run with -short.
package require

import (
	"os"
	"os/exec"
	"testing"
)

// Env is the environment variable that turns a missing tool into a test failure. CI sets it after
// installing the tools, so that a broken installation cannot silently disable tests.
const Env = "CHATNODE_REQUIRE_TOOLS"

// Missing skips the test because a prerequisite is unavailable. The argument `what` describes the prerequisite. If
// [Env] is set to 1, it fails the test instead.
func Missing(tb testing.TB, what string) {
	tb.Helper()
	if os.Getenv(Env) == "1" {
		tb.Fatalf("this test needs %s, which is missing (%s=1 turns the skip into a failure)", what, Env)
	}
	tb.Skipf("SKIPPED: this test needs %s, which is missing", what)
}

// Program returns the path of the named program. It calls [Missing] if the program is not on the PATH.
func Program(tb testing.TB, name string) string {
	tb.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		Missing(tb, name)
	}
	return path
}

// Long skips the test under -short, which `make test` uses. Call it in tests that take several seconds or that depend
// on real elections and timeouts. `make test-integration` runs those tests.
func Long(tb testing.TB) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("skipped under -short; make test-integration runs this test")
	}
}

// ExtendedEnv is the environment variable that enables the tests which CI omits. `make check-extended` sets it to 1.
const ExtendedEnv = "CHATNODE_EXTENDED"

// IsExtended reports whether `make check-extended` is running, for a test that does more there than in CI.
func IsExtended() bool { return os.Getenv(ExtendedEnv) == "1" }

// Extended skips the test except in `make check-extended`. Call it in tests that are slow and unlikely to fail, for example because
// they repeat what CI already tests with an older release, another browser or further seeds.
func Extended(tb testing.TB) {
	tb.Helper()
	if !IsExtended() {
		tb.Skip("make check-extended runs this test")
	}
}
