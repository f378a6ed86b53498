//go:build e2e

// Package compat proves that the versions of released.txt keep working with today's: their
// directories open whole, their nodes run in one cluster with today's, and their own clients
// and commands talk to it. It builds them from git.
package compat

import (
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }
