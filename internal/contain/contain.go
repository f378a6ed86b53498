// Package contain aborts only the work for one client when that work panics. Otherwise a request that triggers a bug would crash the process,
// and its client would carry it to the next node by reconnecting.
//
// Use it at the top of every goroutine that works for one client, and around each client's turn in a goroutine that serves many. The caller
// then aborts that client's request, stream or connection, because its state is unknown. Contained code must release its locks with defer.
// For the concurrent parts of one request, use [Group] or [WaitGroup].
//
// Never use it around a state machine or a store: a replica that continued after a panic could differ from the others.
package contain

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/http"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/obs"
)

// Kind is a kind of work for a client.
type Kind uint8

// The kinds of work.
const (
	HTTP         Kind = iota // an HTTP request, including an event stream
	WebSocket                // reading from or writing to a WebSocket
	Request                  // a request in a WebSocket session that has its own goroutine
	Subscription             // delivering or catching up a subscription
	LiveView
	Call
	Kinds // the number of kinds
)

var names = [Kinds]string{"http", "websocket", "request", "subscription", "live_view", "call"}

// String returns the name that logs and the metric use.
func (k Kind) String() string { return names[k] }

// panics belongs to the process, so that callers need nothing but a logger.
var panics [Kinds]struct {
	count  atomic.Uint64
	logged obs.Rarely // a client can repeat its request, and a stack is long
}

var processLog atomic.Pointer[slog.Logger]

// LogTo sets the logger for the panics of components that have none of their own.
func LogTo(log *slog.Logger) { processLog.Store(log) }

// Panics returns how many panics this process has contained in work of this kind.
func (k Kind) Panics() uint64 { return panics[k].count.Load() }

// Do calls work. If work panics, Do logs and counts the panic, and returns an error with the code [chat.Internal]. Otherwise it returns nil.
// A nil log means the logger of [LogTo].
func Do(log *slog.Logger, kind Kind, work func()) (err error) {
	defer Recover(log, kind, func(failure error) { err = failure })
	work()
	return nil
}

// Recover is like [Do] for the rest of the calling function, and must be deferred directly. After a panic, it passes the error to `end`,
// which should abort the client's work:
//
//	defer contain.Recover(log, contain.Call, c.end)
//
// A panic in `end` is contained too, because `end` usually touches the state that has just caused one.
func Recover(log *slog.Logger, kind Kind, end func(error)) {
	p := recover()
	if p == nil {
		return
	}
	if p == http.ErrAbortHandler && kind == HTTP { //nolint:errorlint // net/http compares it so, and closes the connection
		panic(p)
	}
	err := report(log, kind, p)
	defer func() {
		if p := recover(); p != nil {
			_ = report(log, kind, p) // nobody is left to tell
		}
	}()
	end(err)
}

// report must run while the panicking frames are still on the stack.
func report(log *slog.Logger, kind Kind, p any) error {
	panics[kind].count.Add(1)
	log = cmp.Or(log, processLog.Load(), slog.Default())
	if omitted, ok := panics[kind].logged.Now(time.Now()); ok {
		log.Error("work for a client panicked and was ended; this is a bug, so please report it with this stack",
			"work", kind.String(), "panic", fmt.Sprint(p), "stack", string(debug.Stack()), "omitted", omitted)
	}
	return chat.E(kind.String(), chat.Internal, "", fmt.Errorf("panic: %v", p))
}
