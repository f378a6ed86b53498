// Package newcomer tests that the shell commands in the README and the quick start work exactly as printed.
//
// The commands run as an ordinary user, in a copy of the source tree and in their own network namespace, so they can use the
// default ports and data directories without disturbing a node that a developer is running.
package newcomer
