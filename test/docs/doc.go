// Package docs tests the documentation. It checks that links resolve, and that the names of settings, commands,
// metrics, make targets and tests match the code. It contains only tests.
package docs
