package pushtest

import (
	"net/http"
	"time"

	"github.com/chatnode/chatnode/service/push"
)

// The vendors' limits. For Web Push, the server applies the strictest limits of all push services.
const (
	// This limit comes from Mozilla's autopush-rs, in the directory autoendpoint/src/routers. There, build_message_data in common.rs builds
	// a JSON object from the base64 body, the channel ID and the encoding. The setting max_data in fcm/settings.rs limits the size of that
	// object.
	bridgeBytesMax = 4096
	bridgeEnvelope = len(`{"chid":"00000000-0000-0000-0000-000000000000","body":"","con":"aes128gcm"}`)

	// firebase.google.com/docs/reference/fcm/rest/v1/ErrorCode. Secondary sources give the same number for APNs.
	appBytesMax = 4096

	// These limits are taken from APNs client libraries, which quote Apple's documentation.
	appleTokenLife    = time.Hour
	appleTokenRenewal = 20 * time.Minute
)

// throttle returns a vendor's rate limit response. Only Apple's response indicates that the limit applies to one device.
func throttle(kind string) (int, error) {
	switch kind {
	case push.APNS: // Apple, "Handling notification responses from APNs"
		return http.StatusTooManyRequests, answer(`{"reason":"TooManyRequests"}`)
	case push.FCM: // firebase.google.com/docs/cloud-messaging/throttling-and-quotas
		return http.StatusTooManyRequests, answer(`{"error":{"details":[{"errorCode":"QUOTA_EXCEEDED"}]}}`)
	default: // Microsoft, "Push notification service request and response headers"
		return http.StatusNotAcceptable, nil
	}
}

// Throttle rate limits one device, which is identified by its token or the name of its subscription.
func (s *Server) Throttle(device string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.apps.throttled[device] = true
}

// Skew sets how far Apple's clock is ahead of the sender's.
func (s *Server) Skew(d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.apps.skew = d
}
