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
	hookLife     = 5 * time.Minute // of a request
	hookBytesMax = 4 << 20
)

// Hooked is what a node posts to the hook of a user: the next entries of one of his conversations.
type Hooked struct {
	Conv    chat.ConvID
	Entries []chat.Entry // ascending; the first ones may have come before
	Head    chat.Seq     // the newest one there is
	More    bool         // the next request has more
}

// ReadHook reads a request to a hook, and checks by its secret that a node has sent it. Answer with
// a status of 2xx once the entries are dealt with: else they come again.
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

// Notice is what a node posts to a hook that has asked for notices: one message that the user has chosen to hear of.
type Notice struct {
	Conv   chat.ConvID `json:"conv"`
	Seq    chat.Seq    `json:"seq"`
	Thread chat.Seq    `json:"thread"` // of an answer that shows in its thread only: the message that began it
	Title  string      `json:"title"`
	From   string      `json:"from"`
	Text   string      `json:"text"`
	TimeMS int64       `json:"time"`
	Unread uint64      `json:"unread"`
	Badge  uint64      `json:"badge"`
	Read   bool        `json:"read"` // it retracts the notices up to Seq
}

// ReadNotice is [ReadHook] for a hook that has asked for notices.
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

// signedBody reads the body of a request that a node has signed of late.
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
