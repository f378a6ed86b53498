package provider

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/service/push"
)

const (
	reasonBytesMax = 200
	retryMost      = time.Hour // whatever a provider asks for
	deniedRest     = 5 * time.Minute
)

// answer is what a provider has said. Its outcome goes by the status alone.
type answer struct {
	push.Outcome
	status int // 0 if the request failed
	body   []byte
}

func (a answer) says(words string) bool { return bytes.Contains(a.body, []byte(words)) }

// post posts a body and reads the answer.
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

// finish reads the answer of a provider to its end, and gives what it says.
func finish(resp *http.Response) answer {
	b, _ := io.ReadAll(io.LimitReader(resp.Body, answerBytesMax)) // what is cut says enough
	_ = resp.Body.Close()                                         // it was read
	return answer{judge(resp, b), resp.StatusCode, b}
}

// judge says what a status means where the provider has no words of its own for it.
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
		o.Result, o.After = push.Later, retryAfter(resp.Header.Get("Retry-After"))
		// Services throttle by device. If one throttles the sender, each of its targets hears so and waits.
		o.OfTarget = resp.StatusCode == http.StatusTooManyRequests
	}
	return o
}

// denied is the outcome where settings have to be corrected: the target stays, and hears of the message then.
func denied(err error, hint string) push.Outcome {
	return push.Outcome{Result: push.Denied, After: deniedRest, Err: fmt.Errorf("%w; %s", err, hint)}
}

// retryAfter reads the header, in seconds or as a date.
func retryAfter(header string) time.Duration {
	if seconds, err := strconv.Atoi(header); err == nil {
		return time.Duration(min(max(seconds, 0), int(retryMost/time.Second))) * time.Second
	}
	if at, err := http.ParseTime(header); err == nil {
		return min(max(time.Until(at), 0), retryMost)
	}
	return 0
}

// failed is the outcome of a request without an answer. Errors of requests name the address, which no log may
// have: whoever knows it can send to the device.
func failed(err error) push.Outcome {
	if request, ok := errors.AsType[*url.Error](err); ok {
		err = request.Err
	}
	return push.Outcome{Result: push.Later, Err: err}
}
