// Package sdk tests the Go SDK in virtual time, against the server's real WebSocket handler, sessions and state machine. It contains only
// tests.
package sdk
