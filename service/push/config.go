package push

import (
	"errors"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/internal/net/safedial"
)

// Config holds the settings under "push".
type Config struct {
	Enabled   bool       `json:"enabled" help:"send push notifications to users with unread messages"`
	Preview   bool       `json:"preview" help:"include the message text in push notifications"`
	PerSecond int        `json:"per_second" help:"maximum number of users that this node notifies per second"`
	Allow     []string   `json:"allow" help:"private networks to which webhooks and push notifications may be sent, such as 10.0.0.0/8"`
	Resume    string     `json:"resume" help:"set to the ID of this cluster to re-enable email, push notifications and webhooks after a restore"`
	FCM       FCMConfig  `json:"fcm"`
	APNS      APNSConfig `json:"apns"`

	SharedTokens bool `json:"shared_tokens" help:"let several users keep the same FCM or APNs token, for installed apps that have several accounts"`
}

// FCMConfig holds the credentials for Firebase Cloud Messaging.
type FCMConfig struct {
	KeyFile string `json:"key_file" help:"Google service account key file for Firebase Cloud Messaging (FCM)"`
}

// APNSConfig holds the credentials for the Apple Push Notification service.
type APNSConfig struct {
	KeyFile     string   `json:"key_file" help:"Apple key file (.p8) for the Apple Push Notification service (APNs)"`
	KeyID       string   `json:"key_id" help:"key ID of the APNs key"`
	TeamID      string   `json:"team_id" help:"Apple developer team ID that owns the APNs key"`
	Topic       string   `json:"topic" help:"bundle ID of the app that receives APNs notifications"`
	OtherTopics []string `json:"other_topics" help:"bundle IDs of the team's other apps, which a push subscription can select"`
	Sandbox     bool     `json:"sandbox" help:"use the APNs sandbox environment, for development builds of the app"`
}

// DefaultConfig returns the default settings.
func DefaultConfig() Config { return Config{Enabled: true, Preview: true, PerSecond: 1000} }

// Dialer returns the dialer through which notifications and webhook requests are sent.
func (c Config) Dialer() (*safedial.Dialer, error) { return safedial.New("push.allow", c.Allow) }

// Validate returns an error that lists all invalid settings.
func (c Config) Validate() error {
	_, err := c.Dialer()
	if c.PerSecond < 1 || c.PerSecond > 1e6 {
		err = errors.Join(fmt.Errorf("push.per_second: %d is out of range: must be between 1 and 1000000", c.PerSecond), err)
	}
	apns := []string{c.APNS.KeyFile, c.APNS.KeyID, c.APNS.TeamID, c.APNS.Topic}
	if slices.Contains(apns, "") && slices.Max(apns) != "" {
		err = errors.Join(err, errors.New("push.apns.key_file, push.apns.key_id, push.apns.team_id and push.apns.topic: set all four or none"))
	}
	for _, topic := range c.APNS.OtherTopics {
		if !appName.MatchString(topic) {
			err = errors.Join(err, fmt.Errorf("push.apns.other_topics: %q is not a bundle ID, such as org.example.chat", topic))
		}
	}
	return err
}
