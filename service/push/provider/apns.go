package provider

import (
	"context"
	"crypto/ecdsa"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/service/push"
)

const (
	apnsService = "https://api.push.apple.com"
	apnsSandbox = "https://api.sandbox.push.apple.com"
	apnsToken   = 40 * time.Minute // token lifetime; Apple rejects tokens older than an hour
	apnsRenewal = 20 * time.Minute // Apple rejects tokens that are renewed more often than this
	apnsLife    = 24 * time.Hour
	apnsMax     = 4096 // maximum payload size in bytes
)

// APNSKey holds the credentials for authenticating to APNs.
type APNSKey struct {
	File  []byte // content of the .p8 file from Apple
	ID    string
	Team  string
	Topic string // the app's bundle ID
}

// APNS sends notifications to apps on Apple devices through the Apple Push Notification service (APNs).
type APNS struct {
	Service string // base URL; tests override it
	client  *http.Client
	clock   *clustertime.Clock
	key     APNSKey
	private *ecdsa.PrivateKey
	works   atomic.Bool // APNs has accepted a notification, so the settings are correct

	mu    sync.Mutex // guards the fields below
	token string
	made  time.Time
}

// NewAPNS returns an APNs sender.
func NewAPNS(key APNSKey, sandbox bool, client *http.Client, clock *clustertime.Clock) (*APNS, error) {
	private, err := jwt.ParseECPrivateKeyFromPEM(key.File)
	if err != nil {
		return nil, fmt.Errorf("invalid APNs key: expected a .p8 file from Apple: %w", err)
	}
	a := &APNS{Service: apnsService, client: client, clock: clock, key: key, private: private}
	if sandbox {
		a.Service = apnsSandbox
	}
	return a, nil
}

// Send implements [push.Sender].
func (a *APNS) Send(ctx context.Context, t *push.Target, n *push.Notice) push.Outcome {
	token, err := a.login()
	if err != nil {
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	body, err := fit(*n, apnsMax, apnsPayload)
	if err != nil {
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	kind, priority := "alert", "10"
	if n.Read {
		kind, priority = "background", "5"
	}
	o := post(ctx, a.client, a.Service+"/3/device/"+url.PathEscape(t.Token), http.Header{
		"Authorization": {"bearer " + token}, "Apns-Topic": {a.key.Topic}, "Apns-Push-Type": {kind}, "Apns-Priority": {priority},
		"Apns-Collapse-Id": {collapseID(n)}, "Apns-Expiration": {fmt.Sprint(a.clock.Now().Add(apnsLife).Unix())},
	}, body)
	if o.Result == push.Accepted {
		a.works.Store(true)
		return o.Outcome
	}
	var refusal struct{ Reason string }
	_ = json.Unmarshal(o.body, &refusal) // without a reason, the status code decides
	switch refusal.Reason {
	case "Unregistered", "ExpiredToken":
		o.Result = push.Gone
	case "BadDeviceToken", "DeviceTokenNotForTopic":
		// APNs returns these reasons for an invalid device token, but also for a valid one if the environment or topic does not match the
		// app.
		o.Result = push.Gone
		if !a.works.Load() {
			return denied(o.Err, "check push.apns.topic and push.apns.sandbox")
		}
	case "ExpiredProviderToken":
		a.forget(token)
		o.Result, o.Err = push.Later, fmt.Errorf("%w; check this node's clock", o.Err)
	case "TooManyProviderTokenUpdates":
		o.OfTarget = false
	case "BadTopic", "MissingTopic", "TopicDisallowed":
		return denied(o.Err, "check push.apns.topic")
	case "IdleTimeout":
		o.Result = push.Later
	default:
		if o.Status == http.StatusForbidden || o.Status == http.StatusNotFound {
			return denied(o.Err, "check push.apns.key_file, push.apns.key_id and push.apns.team_id")
		}
	}
	return o.Outcome
}

func apnsPayload(n *push.Notice) any {
	payload := map[string]any{"user": n.User, "conv": n.Conv, "seq": n.Seq}
	if n.Read {
		payload["aps"], payload["read"], payload["badge"] = map[string]any{"content-available": 1}, true, n.Badge
		return payload
	}
	payload["aps"] = apnsAlert(n)
	if n.Scheduled != "" {
		payload["scheduled"] = n.Scheduled
	}
	if n.Sealed != nil {
		payload["sealed"] = n.Sealed
	}
	return payload
}

func apnsAlert(n *push.Notice) map[string]any {
	alert := map[string]string{"title": n.Title, "body": n.Line()}
	aps := map[string]any{"alert": alert, "badge": n.Badge, "sound": "default", "thread-id": n.Conv}
	if n.Sealed != nil { // lets the app's notification service extension decrypt the text
		aps["mutable-content"] = 1
	}
	return aps
}

// login returns the token that authenticates this server to APNs. The token is cached for the duration apnsToken.
func (a *APNS) login() (string, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	if a.token != "" && age(a.made) < apnsToken {
		return a.token, nil
	}
	t := jwt.NewWithClaims(jwt.SigningMethodES256, jwt.MapClaims{"iss": a.key.Team, "iat": now.Unix()})
	t.Header["kid"] = a.key.ID
	token, err := t.SignedString(a.private)
	if err == nil {
		a.token, a.made = token, now
	}
	return token, err
}

// forget drops a token that APNs reports as expired. It keeps the token if it was issued recently, because in that case this node's clock
// is wrong and a new token would not help.
func (a *APNS) forget(token string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.token == token && age(a.made) >= apnsRenewal {
		a.token = ""
	}
}

// collapseID returns the ID that makes a conversation's new notification replace its previous one.
func collapseID(n *push.Notice) string {
	sum := sha256.Sum256([]byte(string(n.User) + " " + n.Tag()))
	return hex.EncodeToString(sum[:topicBytes])
}
