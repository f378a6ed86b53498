// Package site tests the documentation site that `make site` builds. It contains only tests.
package site
