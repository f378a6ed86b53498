// Package examples compiles the code in the guides and READMEs, and runs the complete programs, the example bot and the runbooks against real
// nodes. All of it is built outside the repository, as a user would. The marketplace example needs a browser, so its test is in test/e2e/web.
package examples
