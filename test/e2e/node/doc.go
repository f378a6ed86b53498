// Package nodetest tests real chatnode processes: scaling out, shutdown, crashes, restarts, and the errors that a
// misconfigured node reports.
package nodetest
