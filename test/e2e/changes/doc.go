// Package changes tests the change stream and cluster webhooks in clusters of real processes.
package changes
