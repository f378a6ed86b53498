// Package webhooks tests the before-send webhook and incoming webhooks with clusters of real processes.
package webhooks
