package chat

import (
	"encoding/hex"
	"fmt"
	"strings"
)

// WebhookDevice is the device ID of every message that an incoming webhook posted. Clients cannot use it, because [ValidID] rejects it.
const WebhookDevice DeviceID = "!hook"

// Limits of incoming webhooks.
const (
	WebhooksMax         = 50 // per conversation
	WebhookNameRunesMax = 40 // of a webhook's name, and of the username in a request
)

// WebhookAuthor describes the incoming webhook that posted a message.
type WebhookAuthor struct {
	Name     string `json:"name"`               // the name that an admin gave the webhook
	Username string `json:"username,omitempty"` // chosen freely by the request, so show it only next to Name
}

// IncomingWebhook describes a URL through which tools that support Slack post to a conversation.
type IncomingWebhook struct {
	ID     string       `json:"id"`     // identifies the webhook within its conversation
	Name   string       `json:"name"`   // shown as the author of its messages
	Sender UserID       `json:"sender"` // the sender of its messages
	By     UserID       `json:"by"`     // the creator, or the admin who took it over
	TimeMS int64        `json:"time"`   // when it was created, in Unix milliseconds
	State  WebhookState `json:"state"`  // whether it accepts messages
	// Path is the secret path of the URL. It is returned only when the webhook is created, because the server stores only a hash.
	Path string `json:"path,omitempty"`
}

// WebhookState says whether an incoming webhook accepts messages.
type WebhookState string

// Values of [WebhookState].
const (
	WebhookActive         WebhookState = "active"
	WebhookCreatorRemoved WebhookState = "creator_removed" // its creator lost access or the admin role; another admin can take it over
	WebhookRestored       WebhookState = "restored"        // the cluster was restored from a backup; an admin can take it over
)

const webhookPrefix = "hook:"

// WebhookIDBytes is the length of the ID of an incoming webhook, which consists of lowercase hexadecimal digits.
const WebhookIDBytes = 12

// WebhookSender returns the user ID under which an incoming webhook posts: "hook:NAME:ID". The name is a part of it so that clients,
// exports and search results identify the webhook without a lookup. Spaces become underscores, and other characters that a user ID
// cannot contain are quoted-printable. A name that does not fit is shortened. The result must never change, because it is stored.
func WebhookSender(id, name string) UserID {
	sender := webhookPrefix
	for _, r := range name {
		var encoded string
		switch {
		case r == ' ':
			encoded = "_"
		case r != '_' && r != '=' && ValidUserID(string(r)):
			encoded = string(r)
		default:
			for _, b := range []byte(string(r)) {
				encoded += fmt.Sprintf("=%02X", b)
			}
		}
		if len(sender)+len(encoded)+1+len(id) > UserIDBytesMax {
			break
		}
		sender += encoded
	}
	return UserID(sender + ":" + id)
}

// WebhookDisplayName returns the name to show for a sender that [WebhookSender] created, such as "Alertmanager (bot)". It returns "" for
// any other user ID.
func WebhookDisplayName(sender UserID) string {
	rest, ok := strings.CutPrefix(string(sender), webhookPrefix)
	end := len(rest) - WebhookIDBytes - 1
	if !ok || end < 1 || rest[end] != ':' || strings.Trim(rest[end+1:], "0123456789abcdef") != "" {
		return ""
	}
	parts := strings.Split(strings.ReplaceAll(rest[:end], "_", " "), "=")
	name := []byte(parts[0])
	for _, part := range parts[1:] {
		b, err := hex.DecodeString(part[:min(len(part), 2)])
		if err != nil || len(b) == 0 {
			return ""
		}
		name = append(append(name, b...), part[2:]...)
	}
	return CleanName(string(name)) + " (bot)"
}
