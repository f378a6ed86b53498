// Package typescript tests the TypeScript SDK. It checks that the compiled modules match the source, and runs the tests
// in client/ts/test against real nodes.
package typescript
