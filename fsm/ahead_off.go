//go:build !nextlevel

package fsm

// levelsAhead is the number of test-only feature levels that this binary supports beyond the latest real one.
const levelsAhead = 0
