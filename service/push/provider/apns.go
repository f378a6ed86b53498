package provider

import (
	"cmp"
	"context"
	"crypto/ecdsa"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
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
	apnsMax     = 4096             // maximum payload size in bytes
)

// APNSKey holds the credentials for authenticating to APNs.
type APNSKey struct {
	File  []byte // content of the .p8 file from Apple
	ID    string
	Team  string
	Topic string // the bundle ID of the default app

	OtherTopics []string // the other bundle IDs that subscriptions may select
}

// apnsApp is an app in one environment. A device token is valid for only one of them.
type apnsApp struct {
	topic   string
	sandbox bool
}

// APNS sends notifications to apps on Apple devices through the Apple Push Notification service (APNs).
type APNS struct {
	Service        string // base URL; tests override it
	SandboxService string // base URL for development builds

	sandbox bool // the default environment
	client  *http.Client
	clock   *clustertime.Clock
	key     APNSKey
	private *ecdsa.PrivateKey
	works   sync.Map // has a key for each [apnsApp] for which APNs has accepted a notification, so that its settings are correct

	mu    sync.Mutex // guards the fields below
	token string     // shared by all apps, because Apple allows one token per connection
	made  time.Time
}

// NewAPNS returns an APNs sender.
func NewAPNS(key APNSKey, sandbox bool, client *http.Client, clock *clustertime.Clock) (*APNS, error) {
	private, err := jwt.ParseECPrivateKeyFromPEM(key.File)
	if err != nil {
		return nil, fmt.Errorf("invalid APNs key: expected a .p8 file from Apple: %w", explainPEM(key.File, err))
	}
	return &APNS{Service: apnsService, SandboxService: apnsSandbox, sandbox: sandbox, client: client, clock: clock, key: key, private: private}, nil
}

// Send implements [push.Sender].
func (a *APNS) Send(ctx context.Context, t *push.Target, n *push.Notice) push.Outcome {
	app, service := apnsApp{cmp.Or(t.Topic, a.key.Topic), *cmp.Or(t.Sandbox, &a.sandbox)}, a.Service
	if app.topic != a.key.Topic && !slices.Contains(a.key.OtherTopics, app.topic) {
		return denied(fmt.Errorf("a subscription has the unknown APNs topic %q", app.topic), "if that is your app, add it to push.apns.other_topics")
	}
	if app.sandbox {
		service = a.SandboxService
	}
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
	o := post(ctx, a.client, service+"/3/device/"+url.PathEscape(t.Token), http.Header{
		"Authorization": {"bearer " + token}, "Apns-Topic": {app.topic}, "Apns-Push-Type": {kind}, "Apns-Priority": {priority},
		"Apns-Collapse-Id": {collapseID(n)}, "Apns-Expiration": {fmt.Sprint(a.clock.Now().Add(lifetime(n)).Unix())},
	}, body)
	if o.Result == push.Accepted {
		a.works.Store(app, true)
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
		if _, works := a.works.Load(app); !works {
			return denied(o.Err, "check push.apns.topic and push.apns.sandbox, or the topic and sandbox fields that the app registers")
		}
	case "ExpiredProviderToken":
		a.forget(token)
		o.Result, o.Err = push.Later, fmt.Errorf("%w; check this node's clock", o.Err)
	case "TooManyProviderTokenUpdates":
		o.OfTarget = false
	case "BadTopic", "MissingTopic", "TopicDisallowed":
		return denied(o.Err, "check push.apns.topic and push.apns.other_topics")
	case "BadEnvironmentKeyInToken", "BadEnvironmentKeyIdInToken":
		return denied(o.Err, "use a key for both the sandbox and production in push.apns.key_file")
	case "IdleTimeout":
		o.Result = push.Later
	default:
		if o.Status == http.StatusForbidden || o.Status == http.StatusNotFound {
			return denied(o.Err, "check push.apns.key_file, push.apns.key_id and push.apns.team_id")
		}
	}
	return o.Outcome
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
