package rows

import "github.com/chatnode/chatnode/fsm"

// OpaqueKeys reports whether a key range has only entries of one conversation, or only attachment rows. Their keys consist of hashes and of
// numbers that outlast a deletion anyway, whereas other keys may contain a user's ID or address.
func OpaqueKeys(first, last []byte) bool {
	_, firstIsEntry := EntryNumber(first)
	_, lastIsEntry := EntryNumber(last)
	if firstIsEntry && lastIsEntry {
		return Prefix(first) == Prefix(last)
	}
	return first[fsm.GroupBytes] == fsm.AreaFile && last[fsm.GroupBytes] == fsm.AreaFile
}
