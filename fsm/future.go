package fsm

// FutureMS is how far a stored time may be ahead of the present before it counts as the work of a wrong clock. Smaller differences are
// normal after a leader change. Replicated state depends on this value.
const FutureMS = 60_000

// Future reports whether a stored time lies so far ahead of nowMS that one of the two came from a wrong clock.
func Future(storedMS, nowMS int64) bool { return storedMS > nowMS+FutureMS }

// Future is like the function [Future] at the time of the batch. It is always false below feature level 5.
func (tx *Tx) Future(storedMS int64) bool { return Future(storedMS, tx.TimeMS) && tx.Level >= Level5 }

// Past returns the stored time of a past event, or the time of the batch if the stored time is in the [Tx.Future].
func (tx *Tx) Past(storedMS int64) int64 {
	if tx.Future(storedMS) {
		return tx.TimeMS
	}
	return storedMS
}

// Expiry returns the time by which a command deletes. From feature level 5, its proposer can name an earlier time than that of the batch,
// because it does not trust a step of the clock yet. Zero names none.
func (tx *Tx) Expiry(proposedMS int64) int64 {
	if proposedMS == 0 || tx.Level < Level5 {
		return tx.TimeMS
	}
	return min(proposedMS, tx.TimeMS)
}
