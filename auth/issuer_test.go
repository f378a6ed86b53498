package auth_test

import (
	"errors"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
)

const issuer = "https://login.example.org/realms/chat"

// TestKeysOfIssuers: every algorithm, by the file of its key; and the names that they give.
func TestKeysOfIssuers(t *testing.T) {
	claims := map[string]any{"iss": issuer, "aud": []string{"other", "chat"}, "sub": "ann", "exp": at.Add(time.Minute).Unix(), "scope": "admin", "dev": 7}
	for _, algorithm := range auth.Algorithms() {
		var token string
		var file []byte
		if algorithm == "HS256" {
			file = []byte("the secret that the issuer shares with us\n")
			token = sign(t, jwt.SigningMethodHS256, []byte(strings.TrimSpace(string(file))), "", claims, nil)
		} else {
			s := newSigner(t, algorithm, "k1")
			file, token = s.pem(t), s.token(t, claims, nil)
		}
		keys, err := auth.ReadKey(algorithm, "", file)
		if err != nil {
			t.Fatal(err)
		}
		v := taking(t, &auth.Issuer{Name: "https://other.example.org", Audience: []string{"chat"}, Claim: "sub"},
			&auth.Issuer{Name: issuer, Audience: []string{"chat", "chat-mobile"}, Claim: "sub", Prefix: "kc:", Keys: keys})
		p, err := v.Verify(token)
		if want := (auth.Principal{User: "kc:ann"}); err != nil || p.User != want.User || p.Admin || p.Device != "" {
			t.Errorf("%s: Verify = %+v, %v, want %+v", algorithm, p, err, want)
		}
		// What the secret has signed keeps its name, whatever it says of its issuer.
		own := claims2(claims2(claims, "aud", nil), "dev", "phone")
		if p, err := v.Verify(sign(t, jwt.SigningMethodHS256, secret, "", own, nil)); err != nil || p.User != "ann" || !p.Admin {
			t.Errorf("%s: a token of the secret: %+v, %v", algorithm, p, err)
		}
	}
}

func claims2(claims map[string]any, name string, value any) map[string]any {
	changed := maps.Clone(claims)
	changed[name] = value
	if value == nil {
		delete(changed, name)
	}
	return changed
}

func TestUnfitKeysAreRefused(t *testing.T) {
	ed, ec := newSigner(t, "EdDSA", ""), newSigner(t, "ES256", "")
	for name, tt := range map[string]struct {
		algorithm string
		file      []byte
		want      string
	}{
		"of another algorithm": {"RS256", ec.pem(t), "cannot be used with the algorithm RS256"},
		"no PEM":               {"ES256", []byte("key"), "PEM"},
		"private":              {"EdDSA", []byte("-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"), "-pubout"},
		"a short secret":       {"HS256", []byte("short"), "at least 16"},
		"damaged":              {"EdDSA", []byte(strings.Replace(string(ed.pem(t)), "MC", "AA", 1)), "asn1"},
	} {
		if _, err := auth.ReadKey(tt.algorithm, "", tt.file); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v, want %q", name, err, tt.want)
		}
	}
}

// TestForgedTokensAreRefusedAlike: the answer tells nothing, whatever was tried with the keys.
func TestForgedTokensAreRefusedAlike(t *testing.T) {
	p := newProvider(t)
	rs, es, foreign, weak := newSigner(t, "RS256", "r"), newSigner(t, "ES256", "e"), newSigner(t, "ES256", "e"), newSigner(t, "EdDSA", "enc")
	enc := weak.public()
	enc.Use = "enc"
	p.publish(rs.public(), es.public(), enc, jose.JSONWebKey{Key: []byte("a published secret is none, 32 bytes"), KeyID: "s", Algorithm: "HS256"})
	v := p.follow(t, p.URL+"/keys")
	good := p.claims()
	for _, s := range []signer{rs, es} {
		if _, err := v.Verify(s.token(t, good, nil)); err != nil {
			t.Fatalf("the good one of %s: %v", s.id, err)
		}
	}
	hmac := func(key []byte, id string) string { return sign(t, jwt.SigningMethodHS256, key, id, good, nil) }
	parts := strings.Split(es.token(t, good, nil), ".")
	for name, token := range map[string]string{
		"signed by a stranger":             foreign.token(t, good, nil),
		"key id of another key":            es.token(t, good, map[string]any{"kid": "r"}),
		"unknown key id":                   foreign.token(t, good, map[string]any{"kid": "new"}),
		"key id no text":                   es.token(t, good, map[string]any{"kid": 7}),
		"key id a path":                    hmac(nil, "../../dev/null"),
		"its own key in the header":        foreign.token(t, good, map[string]any{"kid": "x", "jwk": foreign.public(), "jku": p.URL + "/keys"}),
		"the public key as a secret":       hmac(rs.pem(t), "r"),
		"a published secret":               hmac([]byte("a published secret is none, 32 bytes"), "s"),
		"a key for encryption":             weak.token(t, good, nil),
		"RS384 with the key of RS256":      sign(t, jwt.SigningMethodRS384, rs.key, "r", good, nil),
		"PS256 with the key of RS256":      sign(t, jwt.SigningMethodPS256, rs.key, "r", good, nil),
		"none":                             sign(t, jwt.SigningMethodNone, jwt.UnsafeAllowNoneSignatureType, "e", good, nil),
		"no signature":                     parts[0] + "." + parts[1] + ".",
		"another issuer":                   es.token(t, claims2(good, "iss", "https://evil.example.org"), nil),
		"the issuer with a slash":          es.token(t, claims2(good, "iss", p.URL+"/"), nil),
		"no issuer":                        es.token(t, claims2(good, "iss", nil), nil),
		"issuer a list":                    es.token(t, claims2(good, "iss", []string{p.URL}), nil),
		"for another service":              es.token(t, claims2(good, "aud", "mail"), nil),
		"for nobody":                       es.token(t, claims2(good, "aud", nil), nil),
		"audience an object":               es.token(t, claims2(good, "aud", map[string]any{"chat": true}), nil),
		"expired":                          es.token(t, claims2(good, "exp", at.Add(-auth.Leeway-time.Second).Unix()), nil),
		"without end":                      es.token(t, claims2(good, "exp", nil), nil),
		"not yet":                          es.token(t, claims2(good, "nbf", at.Add(time.Hour).Unix()), nil),
		"no user":                          es.token(t, claims2(good, "sub", nil), nil),
		"user a number":                    es.token(t, claims2(good, "sub", 7), nil),
		"critical extension":               es.token(t, good, map[string]any{"crit": []string{"exp"}}),
		"the news of a logout":             es.token(t, good, map[string]any{"typ": "logout+jwt"}),
		"oversized":                        es.token(t, claims2(good, "x", strings.Repeat("x", auth.TokenBytesMax)), nil),
		"claims exchanged":                 parts[0] + "." + b64(`{"iss":"`+p.URL+`","aud":"chat","sub":"bob","exp":1760000100}`) + "." + parts[2],
		"a header that promises the other": b64(`{"alg":"RS256","kid":"r"}`) + "." + parts[1] + "." + parts[2],
	} {
		t.Run(name, func(t *testing.T) {
			who, err := v.Verify(token)
			var e *chat.Error
			if !errors.As(err, &e) || e.Code != chat.Unauthenticated || e.Msg != "missing or invalid bearer token" || who != (auth.Principal{}) {
				t.Errorf("Verify = %+v, %v, want the one refusal", who, err)
			}
		})
	}
}

// TestAddressesMustBeVerified: where anybody may type any address, it speaks for nobody.
func TestAddressesMustBeVerified(t *testing.T) {
	s := newSigner(t, "ES256", "")
	keys, err := auth.ReadKey("ES256", "", s.pem(t))
	if err != nil {
		t.Fatal(err)
	}
	v := taking(t, &auth.Issuer{Name: issuer, Audience: []string{"chat"}, Claim: "email", Keys: keys})
	claims := map[string]any{"iss": issuer, "aud": "chat", "email": "ann@example.org", "exp": at.Add(time.Minute).Unix()}
	for _, verified := range []any{nil, false, "false", "", 1} {
		if p, err := v.Verify(s.token(t, claims2(claims, "email_verified", verified), nil)); err == nil {
			t.Errorf("email_verified %v: %+v, want a refusal", verified, p)
		}
	}
	for _, verified := range []any{true, "true"} {
		if p, err := v.Verify(s.token(t, claims2(claims, "email_verified", verified), nil)); err != nil || p.User != "ann@example.org" {
			t.Errorf("email_verified %#v: %+v, %v", verified, p, err)
		}
	}
}

func TestOnlyGoogleHasTwoNames(t *testing.T) {
	s := newSigner(t, "ES256", "")
	keys, err := auth.ReadKey("ES256", "", s.pem(t))
	if err != nil {
		t.Fatal(err)
	}
	for host, want := range map[string]bool{"accounts.google.com": true, "id.example.org": false} {
		v := taking(t, &auth.Issuer{Name: "https://" + host, Audience: []string{"chat"}, Claim: "sub", Keys: keys})
		claims := map[string]any{"iss": host, "aud": "chat", "sub": "ann", "exp": at.Add(time.Minute).Unix()}
		if _, err := v.Verify(s.token(t, claims, nil)); (err == nil) != want {
			t.Errorf("iss %s without a scheme: %v", host, err)
		}
	}
}

// TestKeysRotate: a new key is found by its first token, and tokens of a withdrawn one end.
func TestKeysRotate(t *testing.T) {
	p := newProvider(t)
	old, next := newSigner(t, "EdDSA", "2025"), newSigner(t, "EdDSA", "2026")
	p.publish(old.public())
	v := p.follow(t, "") // by the discovery document
	if _, err := v.Verify(old.token(t, p.claims(), nil)); err != nil {
		t.Fatal(err)
	}
	p.publish(old.public(), next.public())
	if who, err := v.Verify(next.token(t, p.claims(), nil)); err != nil || who.User != "idp:ann" {
		t.Fatalf("a token of the new key: %+v, %v", who, err)
	}
	if _, err := v.Verify(old.token(t, p.claims(), nil)); err != nil {
		t.Errorf("a token of the old key, which is still there: %v", err)
	}
	last := newSigner(t, "EdDSA", "2027")
	p.publish(last.public())
	if _, err := v.Verify(last.token(t, p.claims(), nil)); err != nil {
		t.Fatal(err)
	}
	if _, err := v.Verify(old.token(t, p.claims(), nil)); chat.CodeOf(err) != chat.Unauthenticated {
		t.Errorf("a token of the withdrawn key: %v, want unauthenticated", err)
	}
}

// TestIssuerIsDown: known keys go on, and for others nobody can tell.
func TestIssuerIsDown(t *testing.T) {
	p := newProvider(t)
	known, unknown := newSigner(t, "ES256", "1"), newSigner(t, "ES256", "2")
	down := func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "down", http.StatusBadGateway) }
	p.say(down)
	if _, err := p.follow(t, "").Verify(known.token(t, p.claims(), nil)); chat.CodeOf(err) != chat.Unavailable {
		t.Errorf("before there were keys: %v, want unavailable", err)
	}
	p.publish(known.public())
	v := p.follow(t, "")
	if _, err := v.Verify(known.token(t, p.claims(), nil)); err != nil {
		t.Fatal(err)
	}
	p.say(down)
	v.Forget()
	if _, err := v.Verify(unknown.token(t, p.claims(), nil)); chat.CodeOf(err) != chat.Unavailable {
		t.Errorf("an unknown key: %v, want unavailable", err)
	}
	if _, err := v.Verify(known.token(t, p.claims(), nil)); err != nil {
		t.Errorf("a known key: %v", err)
	}
	if _, err := v.Verify(unknown.token(t, p.claims(), map[string]any{"kid": "1"})); chat.CodeOf(err) != chat.Unauthenticated {
		t.Errorf("a forged token: %v, want unauthenticated", err)
	}
}

// TestStrangersDoNotAskTheIssuer: unknown key ids cost it one request, however many come.
func TestStrangersDoNotAskTheIssuer(t *testing.T) {
	p := newProvider(t)
	known := newSigner(t, "ES256", "1")
	p.publish(known.public())
	v := p.follow(t, p.URL+"/keys")
	if _, err := v.Verify(known.token(t, p.claims(), nil)); err != nil {
		t.Fatal(err)
	}
	before := p.asked.Load()
	for i := range 100 {
		if _, err := v.Verify(known.token(t, p.claims(), map[string]any{"kid": strings.Repeat("x", i+1)})); chat.CodeOf(err) != chat.Unauthenticated {
			t.Fatalf("an unknown key id: %v", err)
		}
	}
	if n := p.asked.Load() - before; n != 1 {
		t.Errorf("the issuer was asked %d times, want once", n)
	}
}

// TestAnswersOfIssuersAreBounded: what is no key set brings no keys.
func TestAnswersOfIssuersAreBounded(t *testing.T) {
	known := newSigner(t, "ES256", "1")
	for name, answer := range map[string]http.HandlerFunc{
		"endless": func(w http.ResponseWriter, r *http.Request) {
			for r.Context().Err() == nil {
				if _, err := w.Write(make([]byte, 64<<10)); err != nil {
					return
				}
			}
		},
		"a page":  func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("<html>")) },
		"no keys": func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(`{"keys":[]}`)) },
		"a way to a place without TLS": func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "http://keys.example.org/", http.StatusFound)
		},
		"a way that leads to itself": func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, r.URL.Path, http.StatusFound) },
		"more keys than anybody signs by": func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write([]byte(`{"keys":[{}` + strings.Repeat(",{}", 100) + `]}`))
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProvider(t)
			p.say(answer)
			if _, err := p.follow(t, p.URL+"/keys").Verify(known.token(t, p.claims(), nil)); chat.CodeOf(err) != chat.Unavailable {
				t.Errorf("Verify = %v, want unavailable", err)
			}
		})
	}
	p := newProvider(t)
	p.publish(known.public())
	p.discover = func(issuer string) any {
		return map[string]string{"issuer": "https://evil.example.org", "jwks_uri": issuer + "/keys"}
	}
	if _, err := p.follow(t, "").Verify(known.token(t, p.claims(), nil)); chat.CodeOf(err) != chat.Unavailable {
		t.Errorf("a document of another issuer: %v, want unavailable", err)
	}
}

func TestPlacesOfKeys(t *testing.T) {
	for url, fits := range map[string]bool{
		"https://login.example.org/keys": true, "http://127.0.0.1:8080/keys": true, "http://localhost/keys": true, "http://[::1]/k": true,
		"http://login.example.org/keys": false, "login.example.org": false, "ftp://login.example.org": false, "file:///etc/passwd": false,
		"https://": false, "https://me:pass@login.example.org": false, "": false,
	} {
		if err := auth.CheckURL(url, false); (err == nil) != fits {
			t.Errorf("CheckURL(%q) = %v, want it to fit: %v", url, err, fits)
		}
	}
	if err := auth.CheckURL("http://keycloak:8080/keys", true); err != nil {
		t.Errorf("in a closed network: %v", err)
	}
}

// TestAcceptedSecrets: a secret can be replaced while its tokens go on.
func TestAcceptedSecrets(t *testing.T) {
	newer := []byte("a newer secret of more than 32 bytes")
	s, err := auth.NewHS256(newer, "", secret)
	if err != nil {
		t.Fatal(err)
	}
	v := auth.NewVerifier(s, func() time.Time { return at }, nil)
	for _, key := range [][]byte{secret, newer} {
		if _, err := v.Verify(signed(hs256, `{"sub":"ann","exp":1760000100}`, key)); err != nil {
			t.Errorf("a token of %q: %v", key, err)
		}
	}
	minted, err := s.Mint(auth.Principal{User: "ann"}, at, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	only, err := auth.NewHS256(newer, "")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := only.Verify(minted, at); err != nil {
		t.Errorf("what is signed now needs the old secret: %v", err)
	}
	if _, err := auth.NewHS256(newer, "", []byte("short")); err == nil {
		t.Error("a short secret is accepted")
	}
}
