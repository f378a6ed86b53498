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

	"github.com/chatnode/chatnode/service/push"
)

const (
	apnsService = "https://api.push.apple.com"
	apnsSandbox = "https://api.sandbox.push.apple.com"
	apnsToken   = 40 * time.Minute // Apple takes none of over an hour
	apnsRenewal = 20 * time.Minute // and no new one sooner than this
	apnsLife    = 24 * time.Hour
	apnsMax     = 4096 // bytes of a notice
)

// APNSKey is how Apple knows the sender.
type APNSKey struct {
	File  []byte // .p8, as Apple gives it
	ID    string
	Team  string
	Topic string // the bundle id of the app
}

// APNS brings notices to apps on Apple's devices.
type APNS struct {
	Service string // where it is, in tests
	client  *http.Client
	key     APNSKey
	private *ecdsa.PrivateKey
	works   atomic.Bool // Apple has taken a notice, so the settings are right

	mu    sync.Mutex // guards what follows
	token string
	made  time.Time
}

// NewAPNS makes a sender.
func NewAPNS(key APNSKey, sandbox bool, client *http.Client) (*APNS, error) {
	private, err := jwt.ParseECPrivateKeyFromPEM(key.File)
	if err != nil {
		return nil, fmt.Errorf("invalid APNs key: expected a .p8 file from Apple: %w", err)
	}
	a := &APNS{Service: apnsService, client: client, key: key, private: private}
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
		"Apns-Collapse-Id": {collapseID(n)}, "Apns-Expiration": {fmt.Sprint(time.Now().Add(apnsLife).Unix())},
	}, body)
	if o.Result == push.Accepted {
		a.works.Store(true)
		return o.Outcome
	}
	var refusal struct{ Reason string }
	_ = json.Unmarshal(o.body, &refusal) // an answer without a reason has its status
	switch refusal.Reason {
	case "Unregistered", "ExpiredToken":
		o.Result = push.Gone
	case "BadDeviceToken", "DeviceTokenNotForTopic":
		// Apple says so of a wrong token, and also of a good one where the environment or the topic is not that of the app.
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
		if o.status == http.StatusForbidden || o.status == http.StatusNotFound {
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
	if n.Sealed != nil {
		payload["sealed"] = n.Sealed
	}
	return payload
}

func apnsAlert(n *push.Notice) map[string]any {
	alert := map[string]string{"title": n.Title, "body": n.Line()}
	aps := map[string]any{"alert": alert, "badge": n.Badge, "sound": "default", "thread-id": n.Conv}
	if n.Sealed != nil { // for the app's extension to open
		aps["mutable-content"] = 1
	}
	return aps
}

// login gives a token, which is kept for a while.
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

// forget drops a token that Apple calls expired. If it is young, the clock is wrong and a new one would not help.
func (a *APNS) forget(token string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.token == token && age(a.made) >= apnsRenewal {
		a.token = ""
	}
}

// collapseID has a newer notice of a conversation take the place of the one before.
func collapseID(n *push.Notice) string {
	sum := sha256.Sum256([]byte(string(n.User) + " " + string(n.Conv)))
	return hex.EncodeToString(sum[:topicBytes])
}
