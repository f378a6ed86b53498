// Package arch tests the structure of the source tree: the allowed imports between packages, the APIs that
// deterministically replayed code may use, file size limits, and that files mentioned in documents exist. It contains
// only tests.
package arch
