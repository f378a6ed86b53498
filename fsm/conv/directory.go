package conv

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// Join adds a user to a channel that is in the channel directory. The user is the sender of the entry that adds them.
type Join struct {
	Conv     chat.ConvID
	User     chat.UserID
	Device   chat.DeviceID
	ClientID chat.ClientID

	// Automatic is set when the server adds a new account to a default channel. The command then has no effect unless the
	// channel is a default channel and the user has never been a member, so a repetition cannot undo a decision to leave.
	Automatic bool
}

// SetDefault makes a channel of the directory a default channel, to which new accounts are added, or ends that status. The
// command is idempotent and appends no entry. It has no actor, because only server administrators can cause it.
type SetDefault struct {
	Conv    chat.ConvID
	Default bool
}

// Tag implements [fsm.Command].
func (Join) Tag() fsm.Tag { return fsm.TagJoin }

// Subjects implements [fsm.Overwriter].
func (c Join) Subjects() []string { return memberSubjects(c.User) }

// Tag implements [fsm.Command].
func (SetDefault) Tag() fsm.Tag { return fsm.TagSetDefault }

// AppendBody implements [fsm.Command].
func (c Join) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c SetDefault) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Join) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.User, &c.Device, &c.ClientID)
	fsm.Bool(f, 5, &c.Automatic)
}

// Walk implements [fsm.Walker].
func (c *SetDefault) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Bool(f, 2, &c.Default)
}

// addsOnly returns a sameEntry function that matches an entry that adds the given user and no one else.
func addsOnly(user chat.UserID) sameEntry {
	return func(e *rows.View) bool {
		return e.Type == chat.MemberAdded && e.Changes == 1 && rows.ChangeList(e)[0].User == user
	}
}

// joinChannel applies [Join].
func (m *Machine) joinChannel(c *Join) (fsm.Result, error) {
	a, res, err := m.start(c.Conv, c.User, c.Device, c.ClientID, addsOnly(c.User))
	if a == nil {
		return res, err
	}
	if c.Automatic {
		if due, err := a.joinsByDefault(); err != nil || !due {
			return fsm.Result{}, err
		}
	}
	switch {
	case a.role != chat.NoRole:
		return a.refuse(chat.AlreadyMember, "you are already a member of this conversation")
	case !a.h.Open:
		return a.keep(notFound)
	case !a.h.Listed:
		return a.refuse(chat.Forbidden, "this channel is not in the channel directory: ask one of its admins to add or invite you")
	}
	return a.changeMembers([]chat.Change{{User: c.User, Role: chat.Writer}}, entrance{directory: true})
}

// joinsByDefault reports whether the conversation is a default channel of which the user has never been a member.
func (a *action) joinsByDefault() (bool, error) {
	var listing rows.Listing
	if _, err := rows.Get(a.m.tx.W, a.h.Prefix.ListingKey(), &listing); err != nil || !listing.Default {
		return false, err
	}
	_, known, err := rows.ReadMember(a.m.tx.W, &a.h.Prefix, a.user)
	return !known, err
}

// setDefault applies [SetDefault].
func (m *Machine) setDefault(c *SetDefault) (fsm.Result, error) {
	var listing rows.Listing
	prefix := rows.PrefixOf(m.tx.Group, c.Conv)
	if _, err := rows.Get(m.tx.W, prefix.ListingKey(), &listing); err != nil {
		return fsm.Result{}, err
	}
	if listing.Conv == "" || listing.Conv != c.Conv {
		return fsm.Refuse(chat.NotFound, "the channel directory has no channel with this ID: a channel must be public and listed to be a default channel").
			WithReason(chat.ReasonChannelNotPublic), nil
	}
	listing.Default = c.Default
	return fsm.Result{}, cmp.Or(m.put(prefix.ListingKey(), &listing), m.directoryChanged(prefix))
}

// updateListing writes or deletes the conversation's [rows.Listing]. Call it after a change to the settings of a channel
// that is or was listed.
func (m *Machine) updateListing(h *hot) error {
	key, listing := h.Prefix.ListingKey(), rows.Listing{}
	exists, err := rows.Get(m.tx.W, key, &listing)
	switch {
	case err != nil:
	case h.Listed:
		listing.Conv = h.ID
		err = cmp.Or(m.put(key, &listing), m.directoryChanged(h.Prefix))
	case exists:
		err = cmp.Or(m.tx.W.Delete(key), m.directoryChanged(h.Prefix))
	}
	return err
}

// DirectoryWatcher is called on every replica with each new [rows.DirectoryVersion] and the channels that it changes, before the change
// is visible in a view. It must not block.
type DirectoryWatcher func(version rows.Number, channels []rows.Prefix)

// WatchDirectory sets the watcher of the channel directory. It must be called before the first command is applied.
func (m *Machine) WatchDirectory(w DirectoryWatcher) *Machine {
	m.directory = w
	return m
}

// directoryChanged outdates channels in the in-memory indexes of this Raft group's part of the channel directory.
func (m *Machine) directoryChanged(channels ...rows.Prefix) error {
	version, err := rows.DirectoryVersion(m.tx.W, m.tx.Group)
	if err != nil {
		return err
	}
	if m.directory != nil {
		m.directory(version+1, channels)
	}
	return m.put(rows.DirectoryVersionKey(m.tx.Group), new(version+1))
}

// listingsMoved is called when slots arrive at or leave this Raft group.
func (m *Machine) listingsMoved(slots *shard.SlotSet) error {
	var moved []rows.Prefix
	err := fsm.ScanSlots(m.tx.W, m.tx.Group, fsm.AreaListing, slots, func(key, _ []byte) error {
		moved = append(moved, *rows.PrefixAt(m.tx.Group, key[fsm.GroupBytes+1:]))
		return nil
	})
	if err != nil || len(moved) == 0 {
		return err
	}
	return m.directoryChanged(moved...)
}
