// Package provider implements the protocols for delivering push notifications: Web Push, Firebase Cloud Messaging (FCM), the
// Apple Push Notification service (APNs) and webhooks. Package push decides whom to notify and when.
//
// Users supply the URLs that are called. To prevent server-side request forgery (SSRF), a [Guard] checks each IP address before
// connecting. Responses are read only up to a size limit and are never shown to users.
package provider
