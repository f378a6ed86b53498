package fsmtest

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// runEntries is the number of entries whose salts are derived from one seed.
const runEntries = 16

// salt returns the salt of the next entry, given the salt that was stamped on its command.
func (c *Conversation) salt(typ chat.EntryType, stamped chat.Salt) chat.Salt {
	place := len(c.Entries) % runEntries
	if place == 0 {
		c.seed = chat.Salt{}
		if len(c.Entries) > 0 && c.level >= fsm.Level3 && slices.Contains([]chat.EntryType{chat.Message, chat.Edit, chat.Redact, chat.React}, typ) {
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
	if int(erased-1)/runEntries == (len(c.Entries)-1)/runEntries {
		c.seed = chat.Salt{}
	}
}

// ownSalt returns the salt of the i-th of several entries that one command writes.
func ownSalt(command chat.Salt, i int) chat.Salt {
	sum := sha256.Sum256(binary.BigEndian.AppendUint32(command[:], uint32(i)))
	return chat.Salt(sum[:])
}
