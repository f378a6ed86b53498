package chat

import (
	"errors"
	"strings"
	"time"
)

// Error is an error with a machine-readable [Code]. The code, reason and message can be sent to another process;
// the cause stays local.
type Error struct {
	Op         string        // the operation that failed, such as "append" or "history"
	Code       Code          // the machine-readable error code
	Msg        string        // a human-readable explanation that is safe to show to users
	RetryAfter time.Duration // how long to wait before retrying; 0 if unspecified
	Err        error         // the underlying cause; logged, but never sent to clients

	Reason Reason // the specific cause; "" if there is none
	Args   Args   // the values that belong to Reason

	// NoEffect is true if the operation definitely had no effect and never will, even if Code alone does not guarantee
	// that. See [MayBeDone].
	NoEffect bool

	plain bool // format the error for users instead of for logs
}

// Error formats the error as "op: code: msg: cause", omitting empty parts. An error created by [Plain] is
// formatted as "msg (code)".
func (e *Error) Error() string {
	if e.plain {
		return e.Msg + " (" + string(e.Code) + ")"
	}
	parts := make([]string, 0, 4)
	for _, s := range []string{e.Op, string(e.Code), e.Msg} {
		if s != "" {
			parts = append(parts, s)
		}
	}
	if e.Err != nil {
		parts = append(parts, e.Err.Error())
	}
	return strings.Join(parts, ": ")
}

// Unwrap returns the underlying cause, or nil.
func (e *Error) Unwrap() error { return e.Err }

// E returns a new [Error]. The cause may be nil.
func E(op string, code Code, msg string, cause error) *Error {
	return &Error{Op: op, Code: code, Msg: msg, Err: cause}
}

// Plain returns a new [Error] for display to users. Its text is "msg (code)", without the operation and the
// cause.
func Plain(op string, code Code, msg string, cause error) *Error {
	return &Error{Op: op, Code: code, Msg: msg, Err: cause, plain: true}
}

// CodeOf returns the code of the outermost [Error] in err's chain. It returns [OK] if err is nil, and [Internal]
// if the chain has no Error.
func CodeOf(err error) Code {
	if err == nil {
		return OK
	}
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Code
	}
	return Internal
}

// MayBeDone reports whether the operation that failed with err may nevertheless have taken effect, or may still
// take effect because a request is in flight. Retry such an operation with the same [ClientID].
func MayBeDone(err error) bool {
	if e, ok := errors.AsType[*Error](err); ok && e.NoEffect {
		return false
	}
	switch CodeOf(err) {
	case Unavailable, Timeout, Internal, ShuttingDn, Canceled:
		return true
	default:
		return false
	}
}
