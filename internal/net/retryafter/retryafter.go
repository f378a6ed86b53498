// Package retryafter builds the errors that tell a client to repeat its request later.
package retryafter

import (
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
)

// Error returns an error that tells the client to retry after the duration `wait`.
func Error(code chat.Code, msg string, wait time.Duration) error {
	return &chat.Error{Code: code, Msg: msg, RetryAfter: wait}
}

// Busy returns the error for a request that exceeds a limit on pending operations.
func Busy(limit int, what string) error {
	return Error(chat.Busy, fmt.Sprintf("too many pending requests: the limit is %d %s; try again shortly", limit, what), 20*time.Millisecond)
}
