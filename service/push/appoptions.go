package push

import "regexp"

// appName matches a bundle ID or the ID of an Android notification channel.
var appName = regexp.MustCompile(`^[\w.-]{1,155}$`)

// AppOptions are the options of a mobile app's subscription.
type AppOptions struct {
	Topic    string `json:"topic,omitempty"`     // APNs: the app's bundle ID; the default is push.apns.topic
	Sandbox  *bool  `json:"sandbox,omitempty"`   // APNs: the environment that issued the token; the default is push.apns.sandbox
	Channel  string `json:"channel,omitempty"`   // FCM: the Android notification channel
	DataOnly bool   `json:"data_only,omitempty"` // FCM: the app displays its notifications itself
}

// checkFor validates the options for a kind of subscription. Only the sender checks the topic against the settings, because front-ends
// do not have them.
func (o AppOptions) checkFor(kind string) error {
	switch {
	case kind != APNS && (o.Topic != "" || o.Sandbox != nil):
		return invalid("the topic and sandbox fields apply only to the kind apns")
	case kind != FCM && (o.Channel != "" || o.DataOnly):
		return invalid("the channel and data_only fields apply only to the kind fcm")
	case o.Topic != "" && !appName.MatchString(o.Topic), o.Channel != "" && !appName.MatchString(o.Channel):
		return invalid("the topic and channel fields must have at most 155 characters from A-Z a-z 0-9 . _ -")
	}
	return nil
}

// apnsHost returns a name such as "apns sandbox (org.example.chat)".
func (o AppOptions) apnsHost() string {
	name := APNS
	switch {
	case o.Sandbox == nil:
	case *o.Sandbox:
		name += " sandbox"
	default:
		name += " production"
	}
	if o.Topic != "" {
		name += " (" + o.Topic + ")"
	}
	return name
}
