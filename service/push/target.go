package push

import (
	"bytes"
	"cmp"
	"crypto/ecdh"
	"encoding/base64"
	"encoding/json"
	"net/url"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/web/locales"
)

// Kinds of push subscriptions.
const (
	Web  = "web"  // a browser, through its Web Push service
	FCM  = "fcm"  // an app, through Firebase Cloud Messaging
	APNS = "apns" // an app on an Apple device, through APNs
	Hook = "hook" // a webhook, which receives all entries of the user's conversations
)

// Limits of a subscription.
const (
	endpointBytesMax = 2048
	tokenBytesMax    = 1024
	authBytes        = 16
	secretBytesMin   = 16
	secretBytesMax   = 256
)

// Target is a device's push subscription or webhook. It is stored as JSON.
type Target struct {
	Kind     string `json:"kind"`
	Endpoint string `json:"endpoint,omitempty"` // an https URL
	Token    string `json:"token,omitempty"`    // the device token from FCM or APNs
	Keys     Keys   `json:"keys,omitzero"`      // the browser's encryption keys
	Key      string `json:"key,omitempty"`      // the VAPID public key that the browser subscribed with
	Site     string `json:"site,omitempty"`     // the origin of the user's web client
	Secret   string `json:"secret,omitempty"`   // the key for signing webhook requests
	Retract  bool   `json:"retract,omitempty"`  // retract notifications whose messages have been read
	Notices  bool   `json:"notices,omitempty"`  // for a webhook: send notifications instead of all entries
	Locale   string `json:"locale,omitempty"`   // the language of notifications, as a BCP 47 tag
	Shared   bool   `json:"shared,omitempty"`   // the device has several accounts

	AppOptions
}

// Keys are the encryption keys of a browser's push subscription, in the form that the browser provides.
type Keys struct {
	P256DH string `json:"p256dh"`
	Auth   string `json:"auth"`
}

// Parse decodes a stored subscription.
func Parse(b []byte) (t Target, err error) {
	if err := json.Unmarshal(b, &t); err != nil {
		return t, chat.E("push", chat.Corrupt, "cannot decode a stored push subscription", err)
	}
	return t, nil
}

// Encode returns the subscription as JSON, without a creator. See [Target.EncodeFor].
func (t Target) Encode() ([]byte, error) { return encode(t) }

func encode(t any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(t)
	return bytes.TrimSpace(b.Bytes()), err
}

// Check validates a subscription that a user wants to register.
func (t Target) Check() error {
	if t.Notices && t.Kind != Hook {
		return invalid("the notices field applies only to webhooks; other kinds of subscription always receive notifications")
	}
	if t.Locale != "" && !locales.WellFormed(t.Locale) {
		return invalid("the locale field must be a BCP 47 language tag of at most 64 characters, such as de or pt-BR")
	}
	if err := t.checkFor(t.Kind); err != nil {
		return err
	}
	switch t.Kind {
	case Web, Hook:
	case FCM, APNS:
		if t.Token == "" || len(t.Token) > tokenBytesMax || strings.ContainsFunc(t.Token, func(r rune) bool { return r <= ' ' || r > '~' }) {
			return invalid("the token field must be the device token that FCM or APNs issued to the app")
		}
		return nil
	default:
		return invalid("the kind field must be web, hook, fcm or apns")
	}
	if err := checkEndpoint(t.Endpoint); err != nil {
		return err
	}
	if t.Kind == Hook {
		if len(t.Secret) < secretBytesMin || len(t.Secret) > secretBytesMax {
			return invalid("secret must be 16 to 256 bytes long; it is used to sign webhook requests")
		}
		return nil
	}
	key, err := decode(t.Keys.P256DH)
	if err == nil {
		_, err = ecdh.P256().NewPublicKey(key)
	}
	if err != nil {
		return invalid("keys.p256dh must be the public key of the browser's subscription, in base64url")
	}
	if auth, err := decode(t.Keys.Auth); err != nil || len(auth) != authBytes {
		return invalid("keys.auth must be the 16-byte authentication secret of the browser's subscription, in base64url")
	}
	return nil
}

func checkEndpoint(s string) error {
	u, err := url.Parse(s)
	if err != nil || u.Scheme != "https" || u.Hostname() == "" || u.User != nil || len(s) > endpointBytesMax {
		return invalid("the endpoint field must be a valid https:// URL without credentials")
	}
	if port, err := strconv.ParseUint(cmp.Or(u.Port(), "443"), 10, 16); err != nil || port == 0 {
		return invalid("the port in the endpoint URL must be between 1 and 65535")
	}
	return nil
}

func decode(s string) ([]byte, error) {
	return base64.RawURLEncoding.DecodeString(strings.TrimRight(s, "="))
}

func invalid(msg string) error { return chat.E("push", chat.Invalid, msg, nil) }

// Host returns the host of the subscription's endpoint, or its kind if it has no endpoint. Each APNs environment and topic that a
// subscription selects gets a name of its own, so that its failures neither pause the others nor hide theirs from the [Breaker].
func (t Target) Host() string {
	if t.Sandbox != nil || t.Topic != "" {
		return t.apnsHost()
	}
	u, err := url.Parse(t.Endpoint)
	if err != nil || t.Endpoint == "" {
		return t.Kind
	}
	return u.Host
}

// retracts reports whether the subscription's notifications are retracted, that is, removed from the device once their messages are read.
// Notifications in Safari are never retracted. Safari requires every push message to display a notification, so on an iPhone the retraction
// would appear next to the notification that it should remove.
func (t Target) retracts() bool { return t.Retract && !strings.HasSuffix(t.Host(), ".push.apple.com") }
