// Package sdks tests the Python, Kotlin and Dart SDKs as their users get them: it installs each outside the checkout, runs its linters, its own
// tests and its guide's example, and drives all of them through the conformance suite. It contains only tests.
package sdks
