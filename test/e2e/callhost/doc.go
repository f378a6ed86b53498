// Package callhost tests the servers that host calls, with real processes and synthetic participants. It contains only tests.
package callhost
