package client

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

const (
	opHook       = "hook"
	hookLife     = 5 * time.Minute // maximum age of a webhook request
	hookBytesMax = 4 << 20
)

// Hooked is the payload of a webhook request: a batch of new entries from one of the user's conversations.
type Hooked struct {
	Conv    chat.ConvID  // the conversation that contains the entries
	Entries []chat.Entry // the entries in ascending order; the first ones may have been delivered before
	Head    chat.Seq     // the conversation's latest sequence number
	More    bool         // more entries will follow in the next request
}

// ReadHook verifies the signature of a webhook request with the webhook's secret, and parses its body. If the
// signature is invalid or more than 5 minutes old, the error has the code [chat.Unauthenticated].
//
// Respond with a 2xx status after processing the entries; otherwise the server delivers them again. See
// docs/guides/webhooks-and-bots.md.
func ReadHook(r *http.Request, secret string) (h Hooked, err error) {
	body, err := signedBody(r, secret)
	if err != nil {
		return h, err
	}
	var p wire.Reply
	if err := p.Body(wire.Page, string(body)); err != nil {
		return h, fault(opHook, chat.Invalid, "the webhook request body is not a valid page of entries", err)
	}
	return Hooked{Conv: p.Conv, Entries: p.Entries, Head: p.Head, More: p.More}, nil
}

// Notice is the payload of a notification webhook: one message that matches the user's notification preferences.
type Notice struct {
	Conv   chat.ConvID `json:"conv"`   // the conversation that contains the message
	Seq    chat.Seq    `json:"seq"`    // sequence number of the message
	Thread chat.Seq    `json:"thread"` // for a thread-only reply, the thread's first message
	Title  string      `json:"title"`  // title of the conversation
	From   string      `json:"from"`   // the sender; set in group conversations and channels
	Text   string      `json:"text"`   // the message text to display
	TimeMS int64       `json:"time"`   // time of the message, in Unix milliseconds
	Unread uint64      `json:"unread"` // unread count of the conversation
	Badge  uint64      `json:"badge"`  // app badge count: the number of unread messages, in all conversations, that can trigger a notification
	Read   bool        `json:"read"`   // the user has read up to Seq, so dismiss the earlier notifications
}

// ReadNotice is like [ReadHook], for a webhook that was registered to receive notifications.
func ReadNotice(r *http.Request, secret string) (n Notice, err error) {
	body, err := signedBody(r, secret)
	if err != nil {
		return n, err
	}
	if err := json.Unmarshal(body, &n); err != nil || n.Seq == 0 {
		return n, fault(opHook, chat.Invalid, "the webhook request body is not a valid notification", err)
	}
	return n, nil
}

// signedBody reads a webhook request's body, and verifies its signature and timestamp.
func signedBody(r *http.Request, secret string) ([]byte, error) {
	body, err := io.ReadAll(io.LimitReader(r.Body, hookBytesMax))
	if err != nil {
		return nil, fault(opHook, chat.Unavailable, "cannot read the webhook request body", err)
	}
	at, signature, _ := strings.Cut(strings.TrimPrefix(r.Header.Get("Chatnode-Signature"), "t="), ",v1=")
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write(append([]byte(at+"."), body...)) // a hash never fails
	if !hmac.Equal([]byte(signature), []byte(hex.EncodeToString(mac.Sum(nil)))) {
		return nil, fault(opHook, chat.Unauthenticated, "invalid webhook signature: check that the secret is the one returned when the webhook was registered", nil)
	}
	if seconds, err := strconv.ParseInt(at, 10, 64); err != nil || time.Since(time.Unix(seconds, 0)).Abs() > hookLife {
		return nil, fault(opHook, chat.Unauthenticated,
			"the webhook request's timestamp is more than 5 minutes off: the request is a replay, or this machine's clock is wrong", err)
	}
	return body, nil
}
