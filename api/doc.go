// Package api implements chatnode's HTTP API. It offers the operations of the WebSocket API to bots, scripts and polling
// clients, and adds routes for accounts, single sign-on and files.
//
// The package owns the routes, the error responses and the OpenAPI document, and is the only package that imports the echo
// framework. Package wire validates requests, and the replicated state machine decides their effect.
//
// Invariants:
//
//	H1  Every error response is application/problem+json with an error code from package chat. The exception is
//	    malformed HTTP, which net/http rejects before it reaches this package.
//	H2  Each request proposes its write once, with its Idempotency-Key as the client ID, so retries are safe.
//	H3  Body sizes, concurrent requests, waiting requests and durations all have limits.
//	H4  The OpenAPI document matches the served API. Tests validate every request and response against it.
//	H5  A request does not occupy a work slot while it waits for its client (to send the body or read the response) or
//	    while it is in a long poll.
//	H6  A response that its client does not read counts against the budget for slow readers (package backlog).
package api
