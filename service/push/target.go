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
)

// Kinds of targets.
const (
	Web  = "web"  // a browser, by the push service that it names
	FCM  = "fcm"  // an app, by Firebase Cloud Messaging
	APNS = "apns" // an app on one of Apple's devices
	Hook = "hook" // a program, which gets all entries of the user's conversations
)

// Limits of a target.
const (
	endpointBytesMax = 2048
	tokenBytesMax    = 1024
	authBytes        = 16
	secretBytesMin   = 16
	secretBytesMax   = 256
)

// Target is where a device is told of messages. It is stored as JSON.
type Target struct {
	Kind     string `json:"kind"`
	Endpoint string `json:"endpoint,omitempty"` // an address with https
	Token    string `json:"token,omitempty"`    // of an app, as its system gives it
	Keys     Keys   `json:"keys,omitzero"`      // of a browser
	Key      string `json:"key,omitempty"`      // the service's public key that the browser takes notices from
	Site     string `json:"site,omitempty"`     // the origin of the user's pages
	Secret   string `json:"secret,omitempty"`   // signs what goes to a hook
	Retract  bool   `json:"retract,omitempty"`  // it wants to hear when the message of a notice has been read
	Notices  bool   `json:"notices,omitempty"`  // of a hook that reaches a person: it gets notices as a device does, instead of all entries
}

// Keys are what notices for a browser are encrypted with, as it gives them.
type Keys struct {
	P256DH string `json:"p256dh"`
	Auth   string `json:"auth"`
}

// Parse reads a stored target.
func Parse(b []byte) (t Target, err error) {
	if err := json.Unmarshal(b, &t); err != nil {
		return t, chat.E("push", chat.Corrupt, "cannot decode a stored push subscription", err)
	}
	return t, nil
}

// Encode gives the target as it is stored.
func (t Target) Encode() ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(t)
	return bytes.TrimSpace(b.Bytes()), err
}

// Check reports what is wrong with a target that somebody wants to set.
func (t Target) Check() error {
	if t.Notices && t.Kind != Hook {
		return invalid("the notices field applies only to webhooks; other kinds of subscription always receive notifications")
	}
	switch t.Kind {
	case Web, Hook:
	case FCM, APNS:
		if t.Token == "" || len(t.Token) > tokenBytesMax || strings.ContainsFunc(t.Token, func(r rune) bool { return r <= ' ' || r > '~' }) {
			return invalid("token must be the device token that FCM or APNs issued to the app")
		}
		return nil
	default:
		return invalid("kind must be web, hook, fcm or apns")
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
		return invalid("endpoint must be a valid https:// URL without credentials")
	}
	if port, err := strconv.ParseUint(cmp.Or(u.Port(), "443"), 10, 16); err != nil || port == 0 {
		return invalid("the port of endpoint must be between 1 and 65535")
	}
	return nil
}

func decode(s string) ([]byte, error) {
	return base64.RawURLEncoding.DecodeString(strings.TrimRight(s, "="))
}

func invalid(msg string) error { return chat.E("push", chat.Invalid, msg, nil) }

// Host is who takes the notices.
func (t Target) Host() string {
	u, err := url.Parse(t.Endpoint)
	if err != nil || t.Endpoint == "" {
		return t.Kind
	}
	return u.Host
}

// retracts reports whether the target's notices are retracted. Safari's never are: each push there must show a
// notification, and on an iPhone that would stand beside the one that it should replace.
func (t Target) retracts() bool { return t.Retract && !strings.HasSuffix(t.Host(), ".push.apple.com") }
