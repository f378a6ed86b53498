package importer

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

// This file serves clusters at feature level 4, which report only how many entries of a conversation they have. A run can continue another
// only if it produces the same entries, which are also those of version 0.4.0.

const finalize = "run chatnode upgrade --finalize, and repeat the import"

var (
	level4Reaction = source.Omitted("reactions", "feature level 4 allows one per user and 20 different ones per message; "+finalize)
	level4Members  = source.Omitted("memberships", "feature level 4 allows only 10,000 members in a channel; "+finalize)
	level4Archive  = source.Omitted("archive flags", "at feature level 4, an archived channel only becomes one in which admins alone can post; "+finalize)
	level4Download = source.Omitted("attachments", "an earlier run imported their messages, and feature level 4 can neither check nor add files; "+finalize)
)

var errDiffers = errors.New("an earlier import of it used a different export or different accounts, and feature level 4 cannot add to that: " + finalize)

func (s *sender) limitToLevel4() {
	s.count(level4Members, len(s.overflow))
	s.overflow = nil
	if s.Archived {
		s.count(level4Archive, 1)
	}
}

// digest returns a hash of the entries. It does not cover any text, because the server keeps it, and it must not reveal a message that is
// deleted later.
func (s *sender) digest() string {
	hash := sha256.New()
	var b []byte
	for e := range s.newWriter(new(source.Tally)).entries {
		b = fmt.Appendf(b[:0], "%s %d %s %d", e.Type, e.TimeMS, e.Sender, e.Target)
		if e.Type != imports.Message && e.Type != imports.React {
			b = fmt.Append(b, e.Kind, e.Members, e.Public)
		}
		hash.Write(append(b, '\n'))
	}
	return hex.EncodeToString(hash.Sum(nil)[:16])
}

// checkDigest fails if this run cannot continue the stored conversation. Version 0.4.0 may have appended an option to the source.
func (s *sender) checkDigest() error {
	s.wasDone = s.state.Done
	if s.level4 && !strings.HasPrefix(s.state.Source, s.source) {
		return errDiffers
	}
	s.source = s.state.Source
	return nil
}

// countEarlier counts an entry that the server already has.
func (s *sender) countEarlier(e *entry) {
	s.counts.count(e)
	for _, f := range e.files {
		switch {
		case f.Content != nil:
			s.counts.Attachments++
		case f.URL != "" && s.Downloads != nil:
			s.attempt.Add(level4Download, 1, s.Name)
		default:
			s.attempt.Add(cmp.Or(f.Missing, linkedFile), 1, s.Name)
		}
	}
}
