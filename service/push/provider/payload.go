package provider

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/service/push"
)

// This file builds the payloads for mobile apps. Their extra keys follow expo-notifications, which reads an app's data from "body", and
// displays an Android data message from "title", "message", "tag", "channelId" and "badge".

// defaultChannel is the Android notification channel of a subscription that names none. If the app lacks it, Firebase uses the manifest's.
const defaultChannel = "default"

// appFields returns what an app needs to open or dismiss a notification.
func appFields(n *push.Notice) map[string]any {
	fields := map[string]any{"user": n.User, "conv": n.Conv, "seq": n.Seq, "badge": n.Badge}
	if n.Read {
		fields["read"] = true
		return fields
	}
	fields["time"], fields["unread"] = n.TimeMS, n.Unread
	if n.Thread != 0 {
		fields["thread"] = n.Thread
	}
	if n.RingUntilMS != 0 {
		fields["ring_until"] = n.RingUntilMS
	}
	if n.Scheduled != "" {
		fields["scheduled"] = n.Scheduled
	}
	return fields
}

func apnsPayload(n *push.Notice) any {
	payload := appFields(n)
	payload["body"] = appFields(n)
	if n.Read {
		payload["aps"] = map[string]any{"content-available": 1}
		return payload
	}
	payload["aps"] = apnsAlert(n)
	if n.Sealed != nil { // too large to repeat in "body"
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

// lifetime returns how long a push service keeps a notification for a device that is offline.
func lifetime(n *push.Notice) time.Duration { return cmp.Or(n.Lifetime, 24*time.Hour) }

func lifetimeSeconds(n *push.Notice) string { return fmt.Sprint(int64(lifetime(n).Seconds())) }

// collapseID returns the ID that makes a conversation's new notification replace its previous one.
func collapseID(n *push.Notice) string { return hex.EncodeToString(topicOf(n)) }

// topicOf identifies the notifications that replace each other in a push service. A ring expires soon, so it must not replace a message.
func topicOf(n *push.Notice) []byte {
	name := string(n.User) + " " + n.Tag()
	if n.RingUntilMS != 0 {
		name += " ring"
	}
	sum := sha256.Sum256([]byte(name))
	return sum[:topicBytes]
}

// fcmMessage returns a message for both Android and iOS, because an FCM token may belong to either. It has no collapse_key, because FCM
// keeps only four of those per device.
func fcmMessage(t *push.Target, n *push.Notice) map[string]any {
	data, android := map[string]string{}, map[string]any{"ttl": lifetimeSeconds(n) + "s"}
	for name, value := range appFields(n) {
		data[name] = fmt.Sprint(value)
	}
	message := map[string]any{"token": t.Token, "data": data, "android": android}
	if n.Read { // use normal priority: Android demotes senders whose high-priority messages display nothing
		message["apns"] = map[string]any{"headers": map[string]string{"apns-push-type": "background", "apns-priority": "5"}, "payload": apnsPayload(n)}
		return message
	}
	aps, channel := apnsAlert(n), cmp.Or(t.Channel, defaultChannel)
	headers := map[string]string{"apns-collapse-id": collapseID(n)}
	if n.RingUntilMS != 0 {
		headers["apns-expiration"] = fmt.Sprint(n.RingUntilMS / 1000)
	}
	message["apns"] = map[string]any{"headers": headers, "payload": map[string]any{"aps": aps}}
	android["priority"], data["tag"] = "HIGH", n.Tag()
	count := max(n.Unread, 1) // launchers add up the counts of an app's notifications
	if n.Sealed == nil && !t.DataOnly {
		// Android displays this form without the app, but Google keeps only the latest such message for an offline phone.
		message["notification"] = aps["alert"]
		delete(aps, "alert")
		android["notification"] = map[string]any{"tag": n.Tag(), "notification_count": count, "channel_id": channel}
		return message
	}
	data["title"], data["message"], data["body"], data["channelId"] = n.Title, n.Line(), n.Line(), channel
	if t.DataOnly {
		data["body"], data["badge"] = jsonText(appFields(n)), fmt.Sprint(count)
	}
	if n.Sealed != nil {
		data["sealed"] = jsonText(n.Sealed)
	}
	return message
}

func jsonText(v any) string {
	b, _ := json.Marshal(v) // cannot fail for strings and numbers
	return string(b)
}
