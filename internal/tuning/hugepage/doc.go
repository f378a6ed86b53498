// Package hugepage enables transparent huge pages for the Go heap on Linux systems that provide them only on request (madvise),
// which is the default in most distributions. Touching 2 MiB of new memory then costs one page fault instead of 512, and address
// translation is cheaper. ADR 0009 has the measurements.
//
// Invariants:
//
//	P1  Huge pages are best effort. If they are unavailable, everything works as it would without them.
//	P2  Enabling them commits only a few MiB.
package hugepage
