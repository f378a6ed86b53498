package user

import (
	"encoding/binary"
	"math"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// FindableSetting is the name of the setting that controls who can find a user in user search.
const FindableSetting = "findable"

// Place is the key prefix that all rows of one user share. It is a hash of the user ID, and follows the byte that selects the
// section of the key space.
type Place = [16]byte

const placeAt = fsm.GroupBytes + 1

// Listing holds the data about a user that user search needs.
type Listing struct {
	Account
	Profile  []byte
	Findable []byte   // the value of [FindableSetting]
	Address  string   // the email address that an identity provider has verified
	Handles  []string // unverified email addresses
}

// ReadListing reads the user search data ([Listing]) of the user whose rows have the given key prefix. ok is false if there is
// no such user.
func ReadListing(r fsm.Reader, group uint32, at Place) (l Listing, ok bool, err error) {
	l.Account, ok, err = accountAt(r, group, at)
	if !ok || err != nil {
		return l, false, err
	}
	if l.Profile, _, err = get(r, userKey(group, l.User, kindProfile, "")); err != nil {
		return l, false, err
	}
	if l.Settings > 0 {
		if l.Findable, err = ReadSetting(r, group, l.User, FindableSetting); err != nil {
			return l, false, err
		}
	}
	identity, _, err := find[Identity](r, userKey(group, l.User, kindIdentity, ""))
	if err != nil {
		return l, false, err
	}
	l.Address = identity.Address
	l.Handles, err = readAll(r, group, l.User, kindHandle, readName[string])
	return l, err == nil, err
}

// Places returns the key prefixes of all users in a Raft group.
func Places(r fsm.Reader, group uint32) (all []Place, err error) {
	lower, upper := fsm.AppendPrefix(nil, group, fsm.AreaUser), fsm.AppendPrefix(nil, group, fsm.AreaUser+1)
	for n := 0; err == nil && n == len(all); n++ { // seek once per user, to skip their images and drafts
		err = r.Scan(lower, upper, false, func(k, _ []byte) (bool, error) {
			all = append(all, Place(k[placeAt:]))
			return false, nil
		})
		if n < len(all) {
			lower = append(append(lower[:placeAt:placeAt], all[n][:]...), math.MaxUint8)
		}
	}
	return all, err
}

// eachAccount calls fn for every account in a Raft group. fn may write rows.
func eachAccount(r fsm.Reader, group uint32, fn func(*Account) error) error {
	places, err := Places(r, group)
	for i := 0; i < len(places) && err == nil; i++ {
		var a Account
		if a, _, err = accountAt(r, group, places[i]); err == nil {
			err = fn(&a)
		}
	}
	return err
}

func accountAt(r fsm.Reader, group uint32, at Place) (Account, bool, error) {
	return find[Account](r, append(append(fsm.AppendPrefix(nil, group, fsm.AreaUser), at[:]...), kindAccount))
}

// Watcher is notified when the data that user search needs ([Listing]) changes. The notification comes while a batch of
// commands is applied, before readers can see the change. A Watcher must not block.
type Watcher interface {
	// Changed is called when the user search data ([Listing]) of the user with the given key prefix may have changed at the
	// given Raft log index.
	Changed(at Place, index uint64)
	// Replaced is called when any row may have changed.
	Replaced()
}

// Watch returns a Machine that notifies w of its changes.
func (m Machine) Watch(w Watcher) Machine {
	m.watched.watcher = w
	return m
}

// watched wraps the Writer that commands use, so that the watcher and the record of revocations are notified of every relevant write.
type watched struct {
	fsm.Writer
	index     uint64
	watcher   Watcher          // may be nil
	record    RevocationRecord // may be nil
	recording bool             // the record has been told from which index on it is complete
	departed  shard.SlotSet    // the slots that have left the group since the record began
}

var _ fsm.Eraser = (*watched)(nil)

func (w *watched) apply(tx *fsm.Tx, tag fsm.Tag, body []byte) (fsm.Result, error) {
	w.Writer, w.index, tx.W = tx.W, tx.Index, w
	defer func() { tx.W, w.Writer = w.Writer, nil }()
	return rules.Apply(tx, tag, body)
}

// Set implements [fsm.Writer].
func (w *watched) Set(key, val []byte) error {
	w.note(key, val)
	return w.Writer.Set(key, val)
}

// Delete implements [fsm.Writer].
func (w *watched) Delete(key []byte) error {
	w.note(key, nil)
	return w.Writer.Delete(key)
}

// Erase implements [fsm.Eraser].
func (w *watched) Erase(first, last []byte, timeMS int64) {
	if e, ok := w.Writer.(fsm.Eraser); ok {
		e.Erase(first, last, timeMS)
	}
}

// note is called before a row is written. The value is nil if the row is being deleted.
func (w *watched) note(key, val []byte) {
	const kindAt = placeAt + len(Place{})
	if len(key) <= kindAt || key[fsm.GroupBytes] != fsm.AreaUser {
		return
	}
	kind := key[kindAt]
	if w.record != nil && w.revokes(kind, key, val) {
		w.record.Add(w.index, binary.BigEndian.Uint64(key[placeAt:]))
	}
	if w.watcher == nil {
		return
	}
	switch kind {
	case kindAccount, kindProfile, kindSetting, kindHandle, kindIdentity:
		w.watcher.Changed(Place(key[placeAt:]), w.index)
	}
}
