// Package endpoint classifies the failures of outside HTTP endpoints: cluster webhooks, users' webhooks, the before-send webhook and push
// services. A class is only a guess, because an endpoint may respond to one bad event with 500 or close the connection. Callers therefore
// narrow a persistent failure to one event, whatever its class.
package endpoint

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/chatnode/chatnode/internal/backoff"
)

// Class is the category of a response, which determines how the caller handles this request and later ones.
type Class uint8

// The classes of responses.
const (
	Accepted  Class = iota
	Outage          // the endpoint is down, overloaded or misconfigured, so the same request may succeed later
	Gone            // the endpoint wants no more requests; an outage for a caller that has no subscription to stop
	Rejection       // the endpoint works, but does not accept this request
)

const retryAfterMax = time.Hour

// Classify returns the class of an HTTP status. The status 0 stands for no parsable response.
func Classify(status int) Class {
	switch status {
	case http.StatusGone:
		return Gone
	case http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusRequestTimeout, http.StatusTooManyRequests:
		return Outage
	}
	switch status / 100 {
	case 2:
		return Accepted
	case 4:
		return Rejection
	}
	return Outage
}

// StatusError is a response other than 2xx. It omits the response's body, which may echo messages.
type StatusError struct {
	Status     int
	RetryAfter time.Duration
}

func (e *StatusError) Error() string {
	text := fmt.Sprintf("the endpoint returned %d %s", e.Status, http.StatusText(e.Status))
	if e.Status/100 == 3 {
		text += ", but redirects are not followed"
	}
	return text
}

// Check returns a [*StatusError] unless the endpoint has accepted the request.
func Check(resp *http.Response) error {
	if Classify(resp.StatusCode) == Accepted {
		return nil
	}
	return &StatusError{resp.StatusCode, RetryAfter(resp)}
}

// RetryAfter returns the delay that a response asks for, up to an hour.
func RetryAfter(resp *http.Response) time.Duration {
	return backoff.RetryAfter(resp.Header.Get("Retry-After"), retryAfterMax)
}

// StatusOf returns the status of a failed request and the delay that it asks for. Both are 0 if there was no response.
func StatusOf(err error) (status int, retryAfter time.Duration) {
	if e, ok := errors.AsType[*StatusError](err); ok {
		return e.Status, e.RetryAfter
	}
	return 0, 0
}

// WithoutURL removes the URL, which may contain a secret, from the error of an HTTP client.
func WithoutURL(err error) error {
	if request, ok := errors.AsType[*url.Error](err); ok {
		return request.Err
	}
	return err
}
