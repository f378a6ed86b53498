// Package filetools tests the tools that work with attachments against real nodes: the Go SDK behind failing proxies,
// third-party clients, S3 storage and backups.
package filetools
