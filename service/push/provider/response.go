package provider

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/service/push"
)

const (
	reasonBytesMax = 200
	deniedRest     = 5 * time.Minute
)

// answer is a provider's HTTP response. Its Outcome is derived from the status code alone.
type answer struct {
	push.Outcome
	response *http.Response // nil if there was none
	body     []byte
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
	return answer{judge(resp, b), resp, b}
}

// judge maps an HTTP status to the default outcome, which provider-specific error codes may override.
func judge(resp *http.Response, body []byte) push.Outcome {
	class := endpoint.Classify(resp.StatusCode)
	if class == endpoint.Accepted {
		return push.Outcome{Result: push.Accepted, Status: resp.StatusCode}
	}
	reason := strings.ToValidUTF8(string(body[:min(len(body), reasonBytesMax)]), "")
	o := push.Outcome{Result: push.Rejected, Status: resp.StatusCode, Err: fmt.Errorf("the endpoint returned %s: %q", resp.Status, reason)}
	switch {
	case class == endpoint.Gone, resp.StatusCode == http.StatusNotFound: // push services return 404 for an expired subscription
		o.Result = push.Gone
	case class == endpoint.Outage:
		o.Result, o.After = push.Later, endpoint.RetryAfter(resp)
		// Providers rate limit per device. If a provider limits the whole sender instead, each subscription gets its own 429 response and
		// waits separately. Redirects and authorization errors do not show that the whole provider is down either.
		o.OfTarget = resp.StatusCode < http.StatusInternalServerError && resp.StatusCode != http.StatusRequestTimeout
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
	return push.Outcome{Result: push.Later, Err: endpoint.WithoutURL(err)}
}
