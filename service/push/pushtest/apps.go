package pushtest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/push"
)

const (
	fcmPath    = "/v1/projects/chat-app/messages:send"
	loginPath  = "/login"
	applePath  = "/3/device/"
	rsaBits    = 2048
	loginToken = "a token of the service account"
)

// apps is the state of the fake FCM and APNs services.
type apps struct {
	google *rsa.PublicKey
	apple  *ecdsa.PublicKey
	gone   map[string]bool // device tokens of uninstalled apps

	throttled map[string]bool
	skew      time.Duration
	token     string // the latest provider token that APNs has seen
	renewed   time.Time
}

func private(tb testing.TB, key any) string {
	tb.Helper()
	b, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		tb.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: b}))
}

// accountKey is shared by all servers, because RSA keys are slow to generate.
var accountKey = sync.OnceValues(func() (*rsa.PrivateKey, error) { return rsa.GenerateKey(rand.Reader, rsaBits) })

// ServiceAccount returns the key file of a service account that the fake FCM accepts.
func (s *Server) ServiceAccount(tb testing.TB) []byte {
	tb.Helper()
	key, err := accountKey()
	if err != nil {
		tb.Fatal(err)
	}
	s.mu.Lock()
	s.apps.google = &key.PublicKey
	s.mu.Unlock()
	b, err := json.Marshal(map[string]string{
		"project_id": "chat-app", "client_email": "chat@example.org", "private_key": private(tb, key), "token_uri": s.URL + loginPath,
	})
	if err != nil {
		tb.Fatal(err)
	}
	return b
}

// AppleKey returns a .p8 key file that the fake APNs accepts.
func (s *Server) AppleKey(tb testing.TB) []byte {
	tb.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		tb.Fatal(err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.apps.apple = &key.PublicKey
	return []byte(private(tb, key))
}

// RemoveApp invalidates a device token, as if the app had been uninstalled.
func (s *Server) RemoveApp(token string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.apps.gone[token] = true
}

// login handles a service account's request for an access token.
func (a *apps) login(body []byte) (int, error) {
	form, err := url.ParseQuery(string(body))
	if err != nil {
		return http.StatusBadRequest, err
	}
	_, err = jwt.Parse(form.Get("assertion"), func(*jwt.Token) (any, error) { return a.google, nil },
		jwt.WithValidMethods([]string{"RS256"}), jwt.WithExpirationRequired())
	if err != nil || form.Get("grant_type") != "urn:ietf:params:oauth:grant-type:jwt-bearer" {
		return http.StatusUnauthorized, errors.Join(errors.New("this account may not sign in"), err)
	}
	return http.StatusOK, answer(`{"access_token":"` + loginToken + `","expires_in":3600}`)
}

// answer is a response body. It implements error only so that handlers can return it.
type answer string

func (a answer) Error() string { return string(a) }

func (a *apps) fcm(d *Delivery, r *http.Request, body []byte) (int, error) {
	if r.Header.Get("Authorization") != "Bearer "+loginToken {
		return http.StatusUnauthorized, answer(`{"error":{"status":"UNAUTHENTICATED"}}`)
	}
	var in struct {
		Message struct {
			Token        string
			Notification *alert
			Data         map[string]string
			Android      struct {
				CollapseKey  string `json:"collapse_key"`
				Notification *struct{ Tag string }
			}
			APNS struct{ Payload struct{ Aps aps } }
		}
	}
	if err := json.Unmarshal(body, &in); err != nil {
		return http.StatusBadRequest, err
	}
	m := &in.Message
	switch {
	case a.gone[m.Token]:
		return http.StatusNotFound, answer(`{"error":{"status":"NOT_FOUND","details":[{"errorCode":"UNREGISTERED"}]}}`)
	case a.throttled[m.Token]:
		return throttle(push.FCM)
	case len(body) > appBytesMax:
		return http.StatusBadRequest, answer(`{"error":{"message":"Message too big","status":"INVALID_ARGUMENT"}}`)
	case m.Android.CollapseKey != "":
		return http.StatusBadRequest, errors.New("FCM keeps four collapse keys for a device, and forgets the others")
	}
	d.Path = m.Token
	d.Notice = push.Notice{User: chat.UserID(m.Data["user"]), Read: m.Data["read"] == "true"}
	if m.Notification != nil || m.Android.Notification != nil {
		// Android displays the notification itself, and a background app does not receive the data. See "Firebase Cloud Messaging
		// message types".
		if m.Notification != nil && m.Android.Notification != nil {
			d.Notice.Conv, d.Notice.Title, d.Notice.Text = chat.ConvID(m.Android.Notification.Tag), m.Notification.Title, m.Notification.Body
		}
		return http.StatusOK, nil
	}
	d.Notice.Conv, d.Notice.Title, d.Notice.Text = chat.ConvID(m.Data["conv"]), m.Data["title"], m.Data["body"]
	if m.Data["sealed"] == "" || !m.APNS.Payload.Aps.reachesExtension() { // the token could also belong to an iPhone
		return http.StatusOK, nil
	}
	if err := json.Unmarshal([]byte(m.Data["sealed"]), &d.Notice.Sealed); err != nil {
		return http.StatusBadRequest, err
	}
	return http.StatusOK, nil
}

type alert struct{ Title, Body string }

// aps is the part of a notification payload that Apple interprets.
type aps struct {
	Alert   alert
	Badge   uint64
	Mutable int `json:"mutable-content"`
}

// reachesExtension reports whether an app may modify a notification before it is displayed. This requires an alert and the
// mutable-content flag.
func (a *aps) reachesExtension() bool { return a.Mutable == 1 && a.Alert != alert{} }

func (a *apps) apns(d *Delivery, r *http.Request, body []byte) (int, error) {
	token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "bearer ")
	var claims jwt.RegisteredClaims
	sender, err := jwt.ParseWithClaims(token, &claims, func(*jwt.Token) (any, error) { return a.apple, nil },
		jwt.WithValidMethods([]string{"ES256"}), jwt.WithIssuedAt())
	switch {
	case !ok || err != nil || sender.Header["kid"] == nil || claims.IssuedAt == nil:
		return http.StatusForbidden, answer(`{"reason":"InvalidProviderToken"}`)
	case token != a.token && time.Since(a.renewed) < appleTokenRenewal:
		return http.StatusTooManyRequests, answer(`{"reason":"TooManyProviderTokenUpdates"}`)
	case token != a.token:
		a.token, a.renewed = token, time.Now()
	}
	kind := r.Header.Get("Apns-Push-Type")
	switch {
	case time.Since(claims.IssuedAt.Time)+a.skew > appleTokenLife:
		return http.StatusForbidden, answer(`{"reason":"ExpiredProviderToken"}`)
	case len(body) > appBytesMax:
		return http.StatusRequestEntityTooLarge, answer(`{"reason":"PayloadTooLarge"}`)
	case a.throttled[strings.TrimPrefix(d.Path, applePath)]:
		return throttle(push.APNS)
	case r.ProtoMajor != 2, r.Header.Get("Apns-Topic") == "", len(r.Header.Get("Apns-Collapse-Id")) > 64,
		kind != "alert" && (kind != "background" || r.Header.Get("Apns-Priority") != "5"):
		return http.StatusBadRequest, fmt.Errorf("malformed headers %v over %s", r.Header, r.Proto)
	}
	if d.Path = strings.TrimPrefix(d.Path, applePath); a.gone[d.Path] {
		return http.StatusGone, answer(`{"reason":"Unregistered"}`)
	}
	var in struct {
		Aps    aps
		User   chat.UserID
		Conv   chat.ConvID
		Read   bool
		Sealed *push.Sealed
	}
	if err := json.Unmarshal(body, &in); err != nil {
		return http.StatusBadRequest, err
	}
	d.Notice = push.Notice{User: in.User, Conv: in.Conv, Title: in.Aps.Alert.Title, Text: in.Aps.Alert.Body, Badge: in.Aps.Badge, Read: in.Read}
	if in.Aps.reachesExtension() {
		d.Notice.Sealed = in.Sealed
	}
	return http.StatusOK, nil
}
