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

// Outage says that a provider cannot answer anybody now.
type Outage struct {
	RetryAfter time.Duration // 0 if it does not say
	cause      error
}

func (o *Outage) Error() string { return "the identity provider is unavailable: " + o.cause.Error() }

func (o *Outage) Unwrap() error { return o.cause }

// Refusal is an error of OAuth 2.0 (RFC 6749, 4.1.2.1 and 5.2).
type Refusal struct {
	Code        string `json:"error"`
	Description string `json:"error_description"`
}

// hints say what usually mends an error that is the configuration's fault.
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

// Ends reports whether the refusal of a refresh token is about the user's sign-in. One about this client must not sign
// everybody out. Microsoft has the codes that ask for the user's presence, and Dex says invalid_request.
func (r *Refusal) Ends() bool {
	return slices.Contains([]string{"invalid_grant", "access_denied", "interaction_required", "login_required", "consent_required"}, r.Code) ||
		r.Code == "invalid_request" && strings.HasPrefix(r.Description, "Refresh token")
}

// failureOf reads an answer other than 200.
func failureOf(from *url.URL, resp *http.Response, body []byte) error {
	plain := fmt.Errorf("%s responded with %s", from, resp.Status)
	var r Refusal
	switch status := resp.StatusCode; {
	case status == http.StatusTooManyRequests, status > http.StatusInternalServerError:
		seconds, _ := strconv.ParseUint(resp.Header.Get("Retry-After"), 10, 16) // a date counts as none
		return &Outage{RetryAfter: time.Duration(seconds) * time.Second, cause: plain}
	case status/100 == 4 && json.Unmarshal(body, &r) == nil && r.Code != "":
		return &r
	}
	return plain // a 500 may be about one user only
}
