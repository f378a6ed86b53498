package provider

import (
	"cmp"
	"context"
	"crypto/rsa"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/service/push"
)

const (
	fcmService = "https://fcm.googleapis.com"
	fcmScope   = "https://www.googleapis.com/auth/firebase.messaging"
	fcmLogin   = time.Hour // of one request for a token
	fcmSpare   = 5 * time.Minute
	fcmRest    = 5 * time.Second // after the service account could not sign in
	fcmQuota   = time.Minute     // what Google asks for after a 429 without Retry-After
	fcmMax     = 4096            // bytes of a message
	fcmTTL     = "86400s"
	fcmHint    = "check that push.fcm.key_file belongs to the app's Firebase project"
)

// FCM brings notices to Android apps, and to others that use Firebase Cloud Messaging (HTTP v1).
type FCM struct {
	Service string // where it is, in tests
	client  *http.Client
	account fcmAccount
	key     *rsa.PrivateKey
	works   atomic.Bool // FCM has taken a notice, so the settings are right

	mu      sync.Mutex // held while a token is fetched; guards what follows
	token   string
	ends    time.Time
	failure error // of the last attempt to sign in
	failed  time.Time
}

// fcmAccount is the key file of a service account, as Google gives it.
type fcmAccount struct {
	Project  string `json:"project_id"`
	Email    string `json:"client_email"`
	Key      string `json:"private_key"`
	TokenURI string `json:"token_uri"`
}

var errAccount = errors.New("cannot authenticate with the FCM service account")

// NewFCM makes a sender from the key file of a service account.
func NewFCM(keyFile []byte, client *http.Client) (*FCM, error) {
	f := &FCM{Service: fcmService, client: client}
	if err := json.Unmarshal(keyFile, &f.account); err != nil {
		return nil, fmt.Errorf("invalid FCM service account key file: expected the JSON file downloaded from Google: %w", err)
	}
	if f.account.Project == "" || f.account.Email == "" || f.account.TokenURI == "" {
		return nil, errors.New("invalid FCM service account key file: expected JSON with project_id, client_email, private_key and token_uri")
	}
	var err error
	if f.key, err = jwt.ParseRSAPrivateKeyFromPEM([]byte(f.account.Key)); err != nil {
		return nil, fmt.Errorf("private_key: %w", err)
	}
	return f, nil
}

// Send implements [push.Sender].
func (f *FCM) Send(ctx context.Context, t *push.Target, n *push.Notice) push.Outcome {
	token, err := f.login(ctx)
	switch {
	case errors.Is(err, errAccount):
		return denied(err, "check push.fcm.key_file and this node's clock")
	case err != nil:
		return failed(err)
	}
	body, err := fit(*n, fcmMax, func(n *push.Notice) any { return map[string]any{"message": fcmMessage(t.Token, n)} })
	if err != nil {
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	header := http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	o := post(ctx, f.client, f.Service+"/v1/projects/"+url.PathEscape(f.account.Project)+"/messages:send", header, body)
	switch {
	case o.Result == push.Accepted:
		f.works.Store(true)
	case o.says("UNREGISTERED"), o.status == http.StatusBadRequest && (o.says("registration token") || o.says("message.token")):
		o.Result = push.Gone
	case o.says("SENDER_ID_MISMATCH"): // the app is another project's, or the key file is
		o.Result = push.Gone
		if !f.works.Load() {
			return denied(o.Err, fcmHint)
		}
	case o.says("THIRD_PARTY_AUTH_ERROR"):
		return denied(o.Err, "add the APNs and Web Push credentials to the Firebase project")
	case o.status == http.StatusTooManyRequests:
		o.After = cmp.Or(o.After, fcmQuota)
	case o.status == http.StatusUnauthorized:
		f.forget(token)
		o.Result = push.Later
	case o.status == http.StatusForbidden, o.status == http.StatusNotFound:
		return denied(o.Err, fcmHint)
	}
	return o.Outcome
}

func fcmMessage(token string, n *push.Notice) map[string]any {
	data := map[string]string{"user": string(n.User), "conv": string(n.Conv), "seq": fmt.Sprint(n.Seq), "badge": fmt.Sprint(n.Badge)}
	if n.Sealed != nil { // without "notification": Android would show that by itself, and not let the app open the text
		sealed, _ := json.Marshal(n.Sealed) // cannot fail
		data["sealed"], data["title"], data["body"] = string(sealed), n.Title, n.Line()
		return map[string]any{
			"token": token, "data": data, "android": map[string]any{"priority": "HIGH", "ttl": fcmTTL},
			"apns": map[string]any{"headers": map[string]string{"apns-collapse-id": collapseID(n)}, "payload": map[string]any{"aps": apnsAlert(n)}},
		}
	}
	if n.Read { // at normal priority: Android demotes senders whose urgent messages show nothing
		data["read"] = "true"
		return map[string]any{
			"token": token, "data": data, "android": map[string]any{"ttl": fcmTTL},
			"apns": map[string]any{"headers": map[string]string{"apns-push-type": "background", "apns-priority": "5"}, "payload": apnsPayload(n)},
		}
	}
	return map[string]any{
		"token": token, "data": data, "notification": map[string]string{"title": n.Title, "body": n.Line()},
		// No collapse_key: of these FCM keeps four for a device.
		"android": map[string]any{"priority": "HIGH", "ttl": fcmTTL, "notification": map[string]any{"tag": n.Conv, "notification_count": n.Badge}},
		"apns": map[string]any{
			"headers": map[string]string{"apns-collapse-id": collapseID(n)},
			"payload": map[string]any{"aps": map[string]any{"badge": n.Badge, "sound": "default", "thread-id": n.Conv}},
		},
	}
}

func (f *FCM) forget(token string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.token == token {
		f.token = ""
	}
}

// login gives a token of the service account. After a failure those who have waited for it fail, too: one after
// the other they would hold up the notices of other services.
func (f *FCM) login(ctx context.Context) (string, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now := time.Now()
	switch {
	case f.token != "" && now.Before(f.ends):
		return f.token, nil
	case f.failure != nil && now.Sub(f.failed) < fcmRest:
		return "", f.failure
	}
	f.token, f.ends, f.failure = f.signIn(ctx, now)
	f.failed = time.Now()
	return f.token, f.failure
}

// signIn fetches a token.
func (f *FCM) signIn(ctx context.Context, now time.Time) (token string, ends time.Time, err error) {
	claims := jwt.MapClaims{"iss": f.account.Email, "scope": fcmScope, "aud": f.account.TokenURI, "iat": now.Unix(), "exp": now.Add(fcmLogin).Unix()}
	assertion, err := jwt.NewWithClaims(jwt.SigningMethodRS256, claims).SignedString(f.key)
	if err != nil {
		return "", ends, err
	}
	form := url.Values{"grant_type": {"urn:ietf:params:oauth:grant-type:jwt-bearer"}, "assertion": {assertion}}
	o := post(ctx, f.client, f.account.TokenURI, http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}, []byte(form.Encode()))
	var grant struct {
		Token   string `json:"access_token"`
		Seconds int64  `json:"expires_in"`
	}
	switch o.Result {
	case push.Accepted:
	case push.Later:
		return "", ends, o.Err
	default:
		return "", ends, fmt.Errorf("%w: %w", errAccount, o.Err)
	}
	if err := json.Unmarshal(o.body, &grant); err != nil || grant.Token == "" {
		return "", ends, errors.Join(errors.New("the OAuth response for the FCM service account contains no access token"), err)
	}
	return grant.Token, now.Add(time.Duration(grant.Seconds)*time.Second - fcmSpare), nil
}
