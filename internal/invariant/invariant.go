// Package invariant reports violated invariants (failed assertions) as errors.
//
// A violated invariant indicates a bug or disk corruption, not a mistake by a caller. The code that detects one returns [Broken],
// and its caller stops the Raft group or the process. Nothing is skipped or repaired by guessing. It is an error rather than a
// panic, so that a replica stops without committing its batch and the node closes its other Raft groups cleanly.
package invariant

import (
	"fmt"
	"strings"
)

// Error says which invariant does not hold, and the values that show it.
type Error struct {
	Msg  string // constant, as in a log line
	Args []any  // key, value, key, value, …
}

// Broken makes an [Error] from a constant message and pairs of key and value.
func Broken(msg string, args ...any) error {
	return &Error{Msg: msg, Args: args}
}

// Error returns "invariant violated: msg key=value …".
func (e *Error) Error() string {
	var b strings.Builder
	b.WriteString("invariant violated: ")
	b.WriteString(e.Msg)
	for i := 0; i < len(e.Args); i += 2 {
		if i+1 == len(e.Args) {
			fmt.Fprintf(&b, " %v", e.Args[i])
			break
		}
		fmt.Fprintf(&b, " %v=%v", e.Args[i], e.Args[i+1])
	}
	return b.String()
}
