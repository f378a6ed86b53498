package ssotest

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/go-jose/go-jose/v4"
)

// Response is an error response of the token endpoint. If Code is "", the response has no OAuth error.
type Response struct {
	Status            int
	Code, Description string
}

// Behavior describes how a product differs from the standard, or from other products.
type Behavior struct {
	Name      string
	Algorithm jose.SignatureAlgorithm // signs ID tokens; the default is ES256

	Removed          Response // the response to the refresh token of a disabled user; the default is invalid_grant
	RefreshesRemoved bool     // a disabled user can still refresh, but UserInfo returns no claims for them
	Superseded       Response // if set, each user has only one refresh token, and older ones get this response
	OmitsIDToken     bool     // a refresh returns no ID token
	NeedsConsent     bool     // the scope offline_access is ignored without prompt=consent
	RejectsConsent   bool     // prompt=consent blocks the sign-in until an administrator approves it
}

// Behaviors returns the behaviors of the products that docs/operations/sso-providers.md describes. They come from each product's source code,
// documentation or bug reports.
func Behaviors() []Behavior {
	invalidGrant := func(description string) Response {
		return Response{http.StatusBadRequest, "invalid_grant", description}
	}
	return []Behavior{
		{Name: "Keycloak", Algorithm: jose.RS256, Removed: invalidGrant("User disabled")},
		{Name: "Keycloak with PS256", Algorithm: jose.PS256, Removed: invalidGrant("Invalid refresh token")},
		{ // dexidp/dex#973, and server/refreshhandlers.go
			Name: "Dex", Algorithm: jose.RS256, Removed: Response{Status: http.StatusInternalServerError, Code: "invalid_request"},
			Superseded: Response{http.StatusBadRequest, "invalid_request", "Refresh token is invalid or has already been claimed by another client."},
		},
		{Name: "Zitadel", Algorithm: jose.RS256, Removed: Response{http.StatusBadRequest, "invalid_request", "Errors.User.NotActive"}},
		{Name: "Zitadel with a deleted user", Removed: Response{http.StatusNotFound, "invalid_request", "Errors.User.NotFound"}},
		{Name: "authentik", Algorithm: jose.RS256},
		{Name: "Authelia", Algorithm: jose.RS256, NeedsConsent: true, RefreshesRemoved: true},
		{Name: "Logto", Algorithm: jose.ES384, NeedsConsent: true},                                            // logto-io/logto#5640
		{Name: "Entra ID", Algorithm: jose.RS256, RejectsConsent: true, Removed: invalidGrant("AADSTS50057")}, // MicrosoftDocs/entra-docs#652
		{Name: "Okta", Algorithm: jose.RS256, Removed: invalidGrant("The refresh token is invalid or expired.")},
		{Name: "Google", Algorithm: jose.RS256, Removed: invalidGrant("Token has been expired or revoked.")},
	}
}

// imitate applies the provider's behavior to a request, and reports whether it has written the response.
func (s *store) imitate(w http.ResponseWriter, r *http.Request) bool {
	if r.URL.Path == "/authorize" {
		q := r.URL.Query()
		consent := strings.Contains(q.Get("prompt"), "consent")
		if consent && s.behavior.RejectsConsent {
			http.Error(w, "an administrator must approve this application", http.StatusForbidden)
			return true
		}
		if !consent && s.behavior.NeedsConsent {
			q.Set("scope", strings.ReplaceAll(q.Get("scope"), " offline_access", ""))
			r.URL.RawQuery = q.Encode()
		}
		return false
	}
	token := r.PostFormValue("refresh_token")
	grant, err := s.Storage.TokenRequestByRefreshToken(r.Context(), token)
	switch {
	case err != nil: // not a refresh, or one that the provider rejects anyway
		return false
	case s.newest[grant.GetSubject()] != token && s.behavior.Superseded.write(w):
		return true
	}
	return s.disabled[grant.GetSubject()] && s.behavior.Removed.write(w)
}

// withoutIDToken copies the response to a token request, except for its ID token.
func withoutIDToken(w http.ResponseWriter, r *http.Request, provider http.Handler) {
	recorded := httptest.NewRecorder()
	provider.ServeHTTP(recorded, r)
	var fields map[string]any
	_ = json.Unmarshal(recorded.Body.Bytes(), &fields) // the token endpoint always returns JSON
	delete(fields, "id_token")
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(recorded.Code)
	_ = json.NewEncoder(w).Encode(fields) // the client has disconnected
}

// write sends the response, and reports false if there is none.
func (r Response) write(w http.ResponseWriter) bool {
	if r.Status == 0 {
		return false
	}
	w.WriteHeader(r.Status)
	if r.Code != "" {
		_ = json.NewEncoder(w).Encode(map[string]string{"error": r.Code, "error_description": r.Description}) // the client has disconnected
	}
	return true
}
