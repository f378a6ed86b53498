package provider

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/service/push"
)

const (
	reasonBytesMax = 200
	retryMost      = time.Hour // upper bound on a provider's Retry-After
	deniedRest     = 5 * time.Minute
)

// answer is a provider's HTTP response. Its Outcome is derived from the status code alone.
type answer struct {
	push.Outcome
	status int // 0 if no response was received
	body   []byte
}

func (a answer) says(words string) bool { return bytes.Contains(a.body, []byte(words)) }

// post sends a POST request and reads the response.
func post(ctx context.Context, c *http.Client, address string, header http.Header, body []byte) answer {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return answer{Outcome: failed(err)}
	}
	r.Header = header
	resp, err := c.Do(r)
	if err != nil {
		return answer{Outcome: failed(err)}
	}
	return finish(resp)
}

// finish reads and closes a provider's response, and classifies it.
func finish(resp *http.Response) answer {
	b, _ := io.ReadAll(io.LimitReader(resp.Body, answerBytesMax)) // a truncated body is good enough
	_ = resp.Body.Close()                                         // the body has been read
	return answer{judge(resp, b), resp.StatusCode, b}
}

// judge maps an HTTP status to the default outcome, which provider-specific error codes may override.
func judge(resp *http.Response, body []byte) push.Outcome {
	if resp.StatusCode/100 == 2 {
		return push.Outcome{Result: push.Accepted}
	}
	reason := strings.ToValidUTF8(string(body[:min(len(body), reasonBytesMax)]), "")
	o := push.Outcome{Result: push.Rejected, Err: fmt.Errorf("the endpoint returned %s: %q", resp.Status, reason)}
	switch {
	case resp.StatusCode == http.StatusNotFound, resp.StatusCode == http.StatusGone:
		o.Result = push.Gone
	case resp.StatusCode == http.StatusTooManyRequests, resp.StatusCode == http.StatusRequestTimeout, resp.StatusCode >= http.StatusInternalServerError:
		o.Result, o.After = push.Later, backoff.RetryAfter(resp.Header.Get("Retry-After"), retryMost)
		// Providers rate limit per device. If a provider limits the whole sender instead, each subscription gets its own 429 response and
		// waits separately.
		o.OfTarget = resp.StatusCode == http.StatusTooManyRequests
	}
	return o
}

// denied returns the outcome for a configuration error. The subscription is kept, and is notified once the settings are corrected.
func denied(err error, hint string) push.Outcome {
	return push.Outcome{Result: push.Denied, After: deniedRest, Err: fmt.Errorf("%w; %s", err, hint)}
}

// failed returns the outcome of a request that got no response. It strips the URL from the error. The URL must not be logged,
// because anyone who knows it can send to the device.
func failed(err error) push.Outcome {
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	}
	return push.Outcome{Result: push.Later, Err: err}
}
