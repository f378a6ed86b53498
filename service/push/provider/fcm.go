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
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/push"
)

const (
	fcmService = "https://fcm.googleapis.com"
	fcmScope   = "https://www.googleapis.com/auth/firebase.messaging"
	fcmLogin   = time.Hour // lifetime of the JWT that requests an access token
	fcmSpare   = 5 * time.Minute
	fcmRest    = 5 * time.Second // delay after the service account failed to authenticate
	fcmQuota   = time.Minute     // the delay that Google recommends after a 429 without Retry-After
	fcmMax     = 4096            // maximum message size in bytes
	fcmHint    = "check that push.fcm.key_file belongs to the app's Firebase project"
)

// FCM sends notifications to Android and other apps through Firebase Cloud Messaging (HTTP v1 API).
type FCM struct {
	Service string // base URL; tests override it
	client  *http.Client
	account fcmAccount
	key     *rsa.PrivateKey
	works   atomic.Bool // FCM has accepted a notification, so the settings are correct

	mu      wake.Mutex // guards the fields below; held while fetching a token
	token   string
	ends    time.Time
	failure error // error of the last authentication attempt
	failed  time.Time
}

// fcmAccount is the content of a Google service account key file.
type fcmAccount struct {
	Project  string `json:"project_id"`
	Email    string `json:"client_email"`
	Key      string `json:"private_key"`
	TokenURI string `json:"token_uri"`
}

var errAccount = errors.New("cannot authenticate with the FCM service account")

// NewFCM returns an FCM sender for a service account key file.
func NewFCM(keyFile []byte, client *http.Client) (*FCM, error) {
	f := &FCM{Service: fcmService, client: client}
	if err := json.Unmarshal(keyFile, &f.account); err != nil {
		return nil, fmt.Errorf("invalid FCM service account key file: expected the JSON file downloaded from Google: %w%s", err, textfile.Suspect(keyFile))
	}
	if f.account.Project == "" || f.account.Email == "" || f.account.TokenURI == "" {
		return nil, errors.New("invalid FCM service account key file: expected JSON with project_id, client_email, private_key and token_uri")
	}
	var err error
	if f.key, err = jwt.ParseRSAPrivateKeyFromPEM([]byte(f.account.Key)); err != nil {
		return nil, fmt.Errorf("private_key: %w", explainPEM([]byte(f.account.Key), err))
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
	body, err := fit(*n, fcmMax, func(n *push.Notice) any { return map[string]any{"message": fcmMessage(t, n)} })
	if err != nil {
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	header := http.Header{"Authorization": {"Bearer " + token}, "Content-Type": {"application/json"}}
	o := post(ctx, f.client, f.Service+"/v1/projects/"+url.PathEscape(f.account.Project)+"/messages:send", header, body)
	switch {
	case o.Result == push.Accepted:
		f.works.Store(true)
	case o.says("UNREGISTERED"), o.Status == http.StatusBadRequest && (o.says("registration token") || o.says("message.token")):
		o.Result = push.Gone
	case o.says("SENDER_ID_MISMATCH"): // the app and the key file belong to different projects
		o.Result = push.Gone
		if !f.works.Load() {
			return denied(o.Err, fcmHint)
		}
	case o.says("THIRD_PARTY_AUTH_ERROR"):
		return denied(o.Err, "add the APNs and Web Push credentials to the Firebase project")
	case o.Status == http.StatusTooManyRequests:
		o.After = cmp.Or(o.After, fcmQuota)
	case o.Status == http.StatusUnauthorized:
		f.forget(token)
		o.Result = push.Later
	case o.Status == http.StatusForbidden, o.Status == http.StatusNotFound:
		return denied(o.Err, fcmHint)
	}
	return o.Outcome
}

func (f *FCM) forget(token string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.token == token {
		f.token = ""
	}
}

// login returns an access token for the service account. After a failure, callers that were waiting fail with the same error,
// because retrying one after another would delay notifications through other providers.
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

// signIn requests a new access token.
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
	switch {
	case o.Result == push.Accepted:
	case o.Result == push.Later && o.Status != http.StatusUnauthorized && o.Status != http.StatusForbidden:
		return "", ends, o.Err
	default:
		return "", ends, fmt.Errorf("%w: %w", errAccount, o.Err)
	}
	if err := json.Unmarshal(o.body, &grant); err != nil || grant.Token == "" {
		return "", ends, errors.Join(errors.New("the OAuth response for the FCM service account contains no access token"), err)
	}
	return grant.Token, now.Add(time.Duration(grant.Seconds)*time.Second - fcmSpare), nil
}
