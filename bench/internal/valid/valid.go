// Package valid collects configuration errors so that they can be reported together.
package valid

import (
	"errors"
	"fmt"
)

// Errors are the faults found so far.
type Errors []error

// Addf adds a fault.
func (e *Errors) Addf(format string, args ...any) { *e = append(*e, fmt.Errorf(format, args...)) }

// Within adds a fault unless lo ≤ v ≤ hi.
func (e *Errors) Within(key string, v, lo, hi int) {
	if v < lo || v > hi {
		e.Addf("%s: %d must be between %d and %d", key, v, lo, hi)
	}
}

// Err joins the faults; it is nil without any.
func (e Errors) Err() error { return errors.Join(e...) }
