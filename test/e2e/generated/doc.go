// Package generated runs a client that a standard generator builds from the OpenAPI description against a real node. It contains only tests.
// The client is a separate module in testdata, so that it can use no code of this one.
package generated
