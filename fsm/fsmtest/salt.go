package fsmtest

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// A seed serves at most one run of entries. From feature level 6, it also ends with a pause.
const (
	runEntries  = 16
	seedPauseMS = 15 * 60 * 1000
)

// salting is the state from which a conversation's salts are derived.
type salting struct {
	Seeds     []chat.Salt // all that the conversation has had
	seed      chat.Salt   // of the latest entry
	seedSeq   chat.Seq    // the first entry that used it
	seedLevel fsm.Level   // the feature level of that entry
	inBatch   bool        // the present command is an import
}

// salt returns the salt of the next entry, given the time and the salt that were stamped on its command.
func (c *Conversation) salt(ms int64, typ chat.EntryType, stamped chat.Salt) chat.Salt {
	n := len(c.Entries)
	place := n % runEntries
	renews := place == 0
	if c.level >= fsm.Level6 && !renews {
		pause := ms - c.Entries[n-1].TimeMS
		renews = c.seed == chat.Salt{} || c.seedLevel < fsm.Level6 || !c.inBatch && max(pause, -pause) > seedPauseMS
	}
	if renews {
		c.seed, c.seedSeq, c.seedLevel = chat.Salt{}, chat.Seq(n+1), c.level
		if n >= runEntries && c.level >= fsm.Level3 && slices.Contains([]chat.EntryType{chat.Message, chat.Edit, chat.Redact, chat.React}, typ) {
			c.seed = stamped
			c.Seeds = append(c.Seeds, stamped)
		}
	}
	if c.seed == (chat.Salt{}) {
		return stamped
	}
	sum := sha256.Sum256(append(c.seed[:], byte(place)))
	return chat.Salt(sum[:len(stamped)])
}

// dropSeed discards the seed from which new salts are being derived, if the erased entry's salt was derived from that seed too.
func (c *Conversation) dropSeed(erased chat.Seq) {
	if erased >= c.seedSeq {
		c.seed = chat.Salt{}
	}
}

// ownSalt returns the salt of the i-th of several entries that one command writes.
func ownSalt(command chat.Salt, i int) chat.Salt {
	sum := sha256.Sum256(binary.BigEndian.AppendUint32(command[:], uint32(i)))
	return chat.Salt(sum[:])
}

// creationSalt returns the salt of the creation entry that precedes a direct conversation's first message.
func (m *Model) creationSalt(command chat.Salt) chat.Salt {
	if m.level >= fsm.Level6 {
		return ownSalt(command, 0)
	}
	return command
}
