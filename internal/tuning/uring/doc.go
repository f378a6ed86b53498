// Package uring writes and syncs files through Linux's io_uring, and waits for the result in Go's network poller.
//
// A blocking system call wakes the runtime's monitor thread, which then polls every 20 µs and hands the caller's processor to another
// thread. For a log that is synced a thousand times per second, that costs more CPU time than the writes do. See ADR 0119.
package uring
