package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/merkle"
)

// Machine is the part of a group that holds conversations.
type Machine struct {
	tx  *fsm.Tx // the present batch
	hot cache

	changeIndex changes.Index
	tracked     trackedSlots

	files     FileWatcher      // may be nil
	directory DirectoryWatcher // may be nil
	appended  func()           // may be nil

	importedMS int64 // the original time of the entry that is being imported; 0 for other commands
	extending  bool  // that entry is added to a completed import

	importedAuthors map[chat.UserID]bool // the senders that the current import batch has indexed; nil for other commands
	stoppedByImport []rows.Webhook       // the webhooks whose creators that batch has removed

	capitals chat.Capitals // of the client id of the present command

	kind   rows.ActorKind // the caller of the current command; see [Machine.actAs]
	token  Rights         // the rights of the caller's token; see [WithRights]
	device chat.DeviceID  // if set, replaces the device ID in the entries of the current command, whose sender need not be a member

	// Room that every command reuses.
	entryKey, val []byte // of the entry being written
	key, row      []byte // of any other row
	nodes         []merkle.Hash
	scratch       rows.Hasher
	rootless      []awaitedRoot
	feed          feedChanges
}

// New makes the part for one group.
func New() *Machine { return new(Machine) }

// WatchAppends makes the machine call fn for each entry that it appends, on every replica. fn must not block.
func (m *Machine) WatchAppends(fn func()) *Machine {
	m.appended = fn
	return m
}

var _ fsm.Part = (*Machine)(nil)

// Reset implements [fsm.Part].
func (m *Machine) Reset() {
	m.hot, m.rootless, m.feed = cache{}, nil, feedChanges{}
	m.changeIndex, m.tracked = changes.Index{}, trackedSlots{}
	if m.files != nil {
		m.files.RowsReplaced()
	}
}

// Raise implements [fsm.Part]: conversations in memory know nothing of the rows that a
// new level brings.
func (m *Machine) Raise(tx *fsm.Tx, to fsm.Level) (fsm.Result, error) {
	m.tx = tx
	if err := m.writeFeeds(); err != nil {
		return fsm.Result{}, err
	}
	m.fillRoots()
	m.hot = cache{}
	if tx.Level < fsm.Level5 && to >= fsm.Level5 {
		if err := m.skipAuthorBackfill(); err != nil {
			return fsm.Result{}, err
		}
	}
	if tx.Level >= fsm.Level2 || to < fsm.Level2 {
		return fsm.Result{}, nil
	}
	return fsm.Result{}, m.beginBackfill()
}

// End implements [fsm.Part].
func (m *Machine) End(tx *fsm.Tx) error {
	m.tx = tx
	m.fillRoots()
	if err := m.changeIndex.Flush(tx); err != nil {
		return err
	}
	return m.writeFeeds()
}

// rules has the method that applies each command. Messages are not in it: they are read without a copy.
var rules = fsm.MustRules(
	fsm.RuleOfPointer((*Machine).importBatch),
	fsm.RuleOfPointer((*Machine).create),
	fsm.RuleOfPointer((*Machine).changeMembers),
	fsm.RuleOfPointer((*Machine).makeKey),
	fsm.RuleOfPointer((*Machine).createPrivate),
	fsm.RuleOfPointer((*Machine).readMarks),
	fsm.RuleOfPointer((*Machine).changeMark),
	fsm.RuleOfPointer((*Machine).setNotify),
	fsm.RuleOfPointer((*Machine).emailAll),
	fsm.RuleOfPointer((*Machine).follow),
	fsm.RuleOfPointer((*Machine).markThread),
	fsm.RuleOfPointer((*Machine).markReactions),
	fsm.RuleOfPointer((*Machine).markSeen),
	fsm.RuleOfPointer((*Machine).act),
	fsm.RuleOfPointer((*Machine).react),
	fsm.RuleOfPointer((*Machine).revise),
	fsm.RuleOfPointer((*Machine).setPreview),
	fsm.RuleOfPointer((*Machine).closePoll),
	fsm.RuleOfPointer((*Machine).alter),
	fsm.RuleOfPointer((*Machine).setPicture),
	fsm.RuleOfPointer((*Machine).pin),
	fsm.RuleOfPointer((*Machine).delete),
	fsm.RuleOfPointer((*Machine).invite),
	fsm.RuleOfPointer((*Machine).accept),
	fsm.RuleOfPointer((*Machine).vacate),
	fsm.RuleOfPointer((*Machine).syncMembers),
	fsm.RuleOfPointer((*Machine).trim),
	fsm.RuleOfPointer((*Machine).reclaim),
	fsm.RuleOfPointer((*Machine).moveFile),
	fsm.RuleOfPointer((*Machine).forgetObject),
	fsm.RuleOfPointer((*Machine).backfill),
	fsm.RuleOfPointer((*Machine).probe),
	fsm.RuleOfPointer((*Machine).eraseAll),
	fsm.RuleOfPointer((*Machine).eraseBatch),
	fsm.RuleOfPointer((*Machine).eraseUser),
	fsm.RuleOfPointer((*Machine).report),
	fsm.RuleOfPointer((*Machine).indexSenders),
	fsm.RuleOfPointer((*Machine).backfillAuthors),
	fsm.RuleOfPointer((*Machine).reject),
	fsm.RuleOfPointer((*Machine).createWebhook),
	fsm.RuleOfPointer((*Machine).revokeWebhook),
	fsm.RuleOfPointer((*Machine).postWebhook),
	fsm.RuleOfPointer((*Machine).takeOverWebhook),
	fsm.RuleOfPointer((*Machine).trackLists),
	fsm.RuleOfPointer((*Machine).settleLists),
	fsm.RuleOfPointer((*Machine).restLists),
	fsm.RuleOfPointer((*Machine).enableChanges),
	fsm.RuleOfPointer((*Machine).trimChanges),
	fsm.RuleOfPointer((*Machine).alterWithPermissions),
	fsm.RuleOfPointer((*Machine).createWithPermissions),
	fsm.RuleOfPointer((*Machine).replacePreview),
	fsm.RuleOfPointer((*Machine).restrict),
	fsm.RuleOfPointer((*Machine).retire),
	fsm.RuleOfPointer((*Machine).applyEdit),
	fsm.RuleOfPointer((*Machine).joinChannel),
	fsm.RuleOfPointer((*Machine).setDefault),
	fsm.RuleOfPointer((*Machine).resolveCase),
	fsm.RuleOfPointer((*Machine).dropRestriction),
	fsm.RuleOfPointer((*Machine).joinCall),
	fsm.RuleOfPointer((*Machine).leaveCall),
	fsm.RuleOfPointer((*Machine).hostCall),
	fsm.RuleOfPointer((*Machine).renewCall),
	fsm.RuleOfPointer((*Machine).expireCall),
)

// Apply implements [fsm.Part].
func (m *Machine) Apply(tx *fsm.Tx, tag fsm.Tag, body []byte) (fsm.Result, error) {
	m.tx = tx
	if isWithRights(tag) {
		return m.applyWithRights(tag, body)
	}
	if isCapitalized(tag) {
		return m.applyCapitalized(tag, body)
	}
	if tag.Base() != fsm.TagAppend && rules.Has(tag) {
		if res, err := m.rejectDuringImport(tag, body); err != nil || res.Refused() {
			return res, err
		}
		if err := m.writeFeeds(); err != nil {
			return fsm.Result{}, err
		}
		res, err := rules.Apply(m, tag, body)
		if err != nil || res.Refused() {
			return res, err
		}
		return res, m.reviewCall(tag, body)
	}
	v, err := readMessage(tag, body)
	if err != nil {
		return fsm.Result{}, err
	}
	return m.append(&v)
}

// put writes a row.
func (m *Machine) put(key []byte, row rows.Row) error {
	m.row = fsm.AppendChecksum(key, rows.Append(m.row[:0], row))
	return m.tx.W.Set(key, m.row)
}

// find returns a conversation, from memory or from its rows; nil when there is
// none. taken tells that its place is taken by another one, or by one that was deleted.
func (m *Machine) find(conv []byte) (h *hot, taken bool, err error) {
	if h, taken, err = m.findAbridged(conv); h != nil && err == nil {
		err = m.unabridge(h)
	}
	return h, taken, err
}

// findAbridged is find for a command that neither uses nor changes the conversation's topic, avatar and custom data.
func (m *Machine) findAbridged(conv []byte) (h *hot, taken bool, err error) {
	if h, taken, err = m.lookUp(conv); h != nil && h.Deleted {
		m.tx.EraseCommand()
		return nil, true, err
	}
	return h, taken, err
}

// findAny is find for deleted ones, too.
func (m *Machine) findAny(conv []byte) (h *hot, err error) {
	if h, _, err = m.lookUp(conv); h != nil && err == nil {
		err = m.unabridge(h)
	}
	return h, err
}

// lookUp returns a conversation from the cache, or loads it. It may be abridged or deleted.
func (m *Machine) lookUp(conv []byte) (h *hot, taken bool, err error) {
	if h := m.hot.get(conv); h != nil {
		return h, false, nil
	}
	h, taken, err = m.load(conv)
	if h != nil && err == nil {
		m.hot.put(h)
	}
	return h, taken, err
}
