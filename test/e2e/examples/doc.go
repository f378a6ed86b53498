// Package examples runs the Go example against real nodes, from a module outside the repository. It contains only tests. The marketplace
// example needs a browser, so its test is in test/e2e/web.
package examples
