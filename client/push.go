package client

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"

	"github.com/chatnode/chatnode/chat"
)

const opPush = "push"

// PushSubscription tells the server where to send a device's notifications. See docs/guides/push-notifications.md.
type PushSubscription struct {
	Kind     string `json:"kind"`               // "fcm" or "apns" for a mobile app, or "hook" for a webhook
	Token    string `json:"token,omitempty"`    // the device token from FCM or APNs
	Endpoint string `json:"endpoint,omitempty"` // the https URL of the webhook
	Secret   string `json:"secret,omitempty"`   // the key for signing webhook requests, 16 to 256 bytes
	Notices  bool   `json:"notices,omitempty"`  // the webhook receives notifications (see [ReadNotice]) instead of all entries
	Retract  bool   `json:"retract,omitempty"`  // also send a notification when a message has been read, so that the device can dismiss it

	// Locale is the language of the text that the server writes, as a BCP 47 tag such as "de" or "pt-BR". The text is English if Locale is
	// empty, or if the server has no matching translation.
	Locale string `json:"locale,omitempty"`

	// Shared keeps the shared subscriptions of other users to the same token, for an app with several accounts.
	Shared bool `json:"shared,omitempty"`

	Topic    string `json:"topic,omitempty"`     // APNs: the app's bundle ID, if it differs from the server's push.apns.topic
	Sandbox  *bool  `json:"sandbox,omitempty"`   // APNs: whether the app is a development build; nil follows the server's push.apns.sandbox
	Channel  string `json:"channel,omitempty"`   // FCM: the Android notification channel, if it is not "default"
	DataOnly bool   `json:"data_only,omitempty"` // FCM: send data messages, which the app displays and Google does not collapse
}

// SetPushSubscription registers or replaces the push subscription of the client's device. Set [Config.Device], so that the device keeps
// its ID across restarts.
func (c *Client) SetPushSubscription(ctx context.Context, s PushSubscription) error {
	body, err := json.Marshal(s)
	if err != nil {
		return fault(opPush, chat.Invalid, "cannot encode the request", err)
	}
	return c.putJSON(ctx, opPush, c.pushPath(), string(body))
}

// DeletePushSubscription deletes the push subscription of the client's device, if it has one.
func (c *Client) DeletePushSubscription(ctx context.Context) error {
	return c.callHTTP(ctx, opPush, request{method: http.MethodDelete, path: c.pushPath()}, answerBytesMax, nil)
}

func (c *Client) pushPath() string {
	return "/v1/devices/" + url.PathEscape(string(c.Welcome().Device)) + "/push"
}
