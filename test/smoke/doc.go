// Package smoke contains the only test of real server processes that `make test` runs: a three-node
// cluster that loses its leader. The thorough tests of failures are in test/e2e.
package smoke
