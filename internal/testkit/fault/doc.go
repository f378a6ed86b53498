// Package fault is the parent of the fault injection packages, which use operating system features and need no support
// from the server. Package netlab partitions and delays networks, disk simulates power failures, faultfs fails
// individual file operations, clock shifts a process's wall clock, and atrest corrupts the files of a stopped node.
// They require Linux, and most require root. A test whose prerequisites are missing is skipped with an explanation.
//
// This package contains only [Need], which describes those prerequisites.
package fault
