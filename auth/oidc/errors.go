package oidc

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Outage is an error indicating that the provider is unavailable for all users.
type Outage struct {
	RetryAfter time.Duration // 0 if the provider specified no delay
	cause      error
}

func (o *Outage) Error() string { return "the identity provider is unavailable: " + o.cause.Error() }

func (o *Outage) Unwrap() error { return o.cause }

// Refusal is an OAuth 2.0 error response (RFC 6749, sections 4.1.2.1 and 5.2).
type Refusal struct {
	Code        string `json:"error"`
	Description string `json:"error_description"`
}

// hints suggest fixes for the errors that a wrong configuration causes.
var hints = map[string]string{
	"invalid_client":      "check client_id and client_secret_file, and whether the client secret has expired",
	"unauthorized_client": "check client_id, client_secret_file and the grant types that the identity provider allows for this client",
	"invalid_scope":       "allow the requested scopes for this client at the identity provider, or change the scopes setting",
}

func (r *Refusal) Error() string {
	text := fmt.Sprintf("the identity provider returned the error %.64s", r.Code)
	if r.Description != "" {
		text += fmt.Sprintf(" (%.400s)", r.Description)
	}
	if hint := hints[r.Code]; hint != "" {
		text += ": " + hint
	}
	return text
}

// Ends reports whether the rejection of a refresh token means that the user's sign-in was revoked. An error about this client's
// configuration must not sign all users out. To report a revoked sign-in, Microsoft uses the error codes that ask for user
// interaction, and Dex uses invalid_request.
func (r *Refusal) Ends() bool {
	return slices.Contains([]string{"invalid_grant", "access_denied", "interaction_required", "login_required", "consent_required"}, r.Code) ||
		r.Code == "invalid_request" && strings.HasPrefix(r.Description, "Refresh token")
}

// failureOf converts a response with a status other than 200 to an error.
func failureOf(from *url.URL, resp *http.Response, body []byte) error {
	plain := fmt.Errorf("%s responded with %s", from, resp.Status)
	var r Refusal
	switch status := resp.StatusCode; {
	case status == http.StatusTooManyRequests, status > http.StatusInternalServerError:
		seconds, _ := strconv.ParseUint(resp.Header.Get("Retry-After"), 10, 16) // a Retry-After date is ignored
		return &Outage{RetryAfter: time.Duration(seconds) * time.Second, cause: plain}
	case status/100 == 4 && json.Unmarshal(body, &r) == nil && r.Code != "":
		return &r
	}
	return plain // not an outage, because a 500 may affect only one user
}
