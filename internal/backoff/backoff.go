// Package backoff computes the delays between retries of a failed operation.
package backoff

import (
	"math/rand/v2"
	"net/http"
	"strconv"
	"time"
)

// Policy describes exponential backoff: the delay starts at Min and doubles after every failure until it reaches Max.
type Policy struct {
	Min, Max time.Duration
	// Jitter shortens each delay by a random amount of up to one half, so that callers who failed together do not retry together.
	// Leave it off where the delay determines how long a failover takes.
	Jitter bool
}

// Delay returns how long to wait after the given number of consecutive failures. The first failure is number 1.
func (p Policy) Delay(failures int) time.Duration {
	delay := p.Min
	for ; failures > 1 && 0 < delay && delay < p.Max; failures-- {
		delay *= 2
	}
	delay = min(delay, p.Max)
	if p.Jitter && delay > 1 {
		delay -= rand.N(delay / 2)
	}
	return delay
}

// RetryAfter returns the delay that an HTTP Retry-After header asks for, up to a limit. The header is a number of seconds or a date.
func RetryAfter(header string, limit time.Duration) time.Duration {
	if seconds, err := strconv.Atoi(header); err == nil {
		return time.Duration(min(max(seconds, 0), int(limit/time.Second))) * time.Second
	}
	if at, err := http.ParseTime(header); err == nil {
		return min(max(time.Until(at), 0), limit)
	}
	return 0
}
