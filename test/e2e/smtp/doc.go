// Package smtp tests the email settings with real nodes and Mailpit. It contains only tests.
package smtp
