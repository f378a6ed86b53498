package conv

import (
	"cmp"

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
var rules = map[fsm.Tag]rule{
	fsm.TagImport:       ruleForTag((*Machine).importBatch, fsm.TagImport),
	fsm.TagImportLevel5: ruleForTag((*Machine).importBatch, fsm.TagImportLevel5),

	fsm.TagCreate:        ruleOf((*Machine).create),
	fsm.TagChangeMembers: ruleOf((*Machine).changeMembers),
	fsm.TagKey:           ruleOf((*Machine).makeKey),
	fsm.TagCreatePrivate: ruleOf((*Machine).createPrivate),
	fsm.TagMarks:         ruleOf((*Machine).readMarks),
	fsm.TagSetMark:       ruleOf((*Machine).changeMark),
	fsm.TagSetNotify:     ruleOf((*Machine).setNotify),
	fsm.TagFollow:        ruleOf((*Machine).follow),
	fsm.TagMarkThread:    ruleOf((*Machine).markThread),
	fsm.TagAct:           ruleOf((*Machine).act),
	fsm.TagReact:         ruleOf((*Machine).react),
	fsm.TagRevise:        ruleOf((*Machine).revise),
	fsm.TagSetPreview:    ruleOf((*Machine).setPreview),
	fsm.TagAlter:         ruleOf((*Machine).alter),
	fsm.TagSetPicture:    ruleOf((*Machine).setPicture),
	fsm.TagPin:           ruleOf((*Machine).pin),
	fsm.TagDelete:        ruleOf((*Machine).delete),
	fsm.TagInvite:        ruleOf((*Machine).invite),
	fsm.TagAccept:        ruleOf((*Machine).accept),
	fsm.TagVacate:        ruleOf((*Machine).vacate),
	fsm.TagSyncMembers:   ruleOf((*Machine).syncMembers),
	fsm.TagTrim:          ruleOf((*Machine).trim),
	fsm.TagReclaim:       ruleOf((*Machine).reclaim),
	fsm.TagMoveFile:      ruleOf((*Machine).moveFile),
	fsm.TagForgetObject:  ruleOf((*Machine).forgetObject),
	fsm.TagBackfill:      ruleOf((*Machine).backfill),
	fsm.TagProbe:         ruleOf((*Machine).probe),

	fsm.TagEraseAll:   ruleOf((*Machine).eraseAll),
	fsm.TagEraseBatch: ruleOf((*Machine).eraseBatch),
	fsm.TagEraseUser:  ruleOf((*Machine).eraseUser),
	fsm.TagReport:     ruleOf((*Machine).report),

	fsm.TagIndexSenders:    ruleOf((*Machine).indexSenders),
	fsm.TagBackfillAuthors: ruleOf((*Machine).backfillAuthors),

	fsm.TagReject:        ruleOf((*Machine).reject),
	fsm.TagCreateWebhook: ruleOf((*Machine).createWebhook),
	fsm.TagRevokeWebhook: ruleOf((*Machine).revokeWebhook),
	fsm.TagPostWebhook:   ruleOf((*Machine).postWebhook),

	fsm.TagTakeOverWebhook: ruleOf((*Machine).takeOverWebhook),

	fsm.TagTrackLists:  ruleOf((*Machine).trackLists),
	fsm.TagSettleLists: ruleOf((*Machine).settleLists),
	fsm.TagRestLists:   ruleOf((*Machine).restLists),

	fsm.TagEnableChanges: ruleOf((*Machine).enableChanges),
	fsm.TagTrimChanges:   ruleOf((*Machine).trimChanges),

	fsm.TagAlterWithPermissions:  ruleForTag((*Machine).alterWithPermissions, fsm.TagAlterWithPermissions),
	fsm.TagAlterLevel5:           ruleForTag((*Machine).alterWithPermissions, fsm.TagAlterLevel5),
	fsm.TagAlterLevel6:           ruleForTag((*Machine).alterWithPermissions, fsm.TagAlterLevel6),
	fsm.TagCreateWithPermissions: ruleForTag((*Machine).createWithPermissions, fsm.TagCreateWithPermissions),
	fsm.TagCreateLevel5:          ruleForTag((*Machine).createWithPermissions, fsm.TagCreateLevel5),
	fsm.TagCreateLevel6:          ruleForTag((*Machine).createWithPermissions, fsm.TagCreateLevel6),
	fsm.TagReplacePreview:        ruleOf((*Machine).replacePreview),

	fsm.TagRestrict:   ruleOf((*Machine).restrict),
	fsm.TagRetire:     ruleOf((*Machine).retire),
	fsm.TagEditLevel4: ruleOf((*Machine).applyEdit),
	fsm.TagJoin:       ruleOf((*Machine).joinChannel),
	fsm.TagSetDefault: ruleOf((*Machine).setDefault),

	fsm.TagResolveCase:     ruleOf((*Machine).resolveCase),
	fsm.TagDropRestriction: ruleOf((*Machine).dropRestriction),
}

type rule struct {
	decode func(body []byte) (fsm.Command, error)
	apply  func(m *Machine, body []byte) (fsm.Result, error)
}

func ruleOf[T fsm.Command, P fsm.Walker[T]](apply func(*Machine, *T) (fsm.Result, error)) rule {
	return newRule(fsm.Read[T, P], apply)
}

// ruleForTag is like [ruleOf] for a command whose tag depends on its fields. The tag of one feature level must not carry the fields of another.
func ruleForTag[T fsm.Command, P fsm.Walker[T]](apply func(*Machine, *T) (fsm.Result, error), tag fsm.Tag) rule {
	return newRule(func(body []byte) (T, error) {
		c, err := fsm.Read[T, P](body)
		if err == nil && c.Tag() != tag {
			err = chat.E("decode", chat.Invalid, "the command's fields do not match the feature level of its tag", nil)
		}
		return c, err
	}, apply)
}

func newRule[T fsm.Command](read func([]byte) (T, error), apply func(*Machine, *T) (fsm.Result, error)) rule {
	return rule{
		decode: func(body []byte) (fsm.Command, error) { return read(body) },
		apply: func(m *Machine, body []byte) (fsm.Result, error) {
			c, err := read(body)
			if err := cmp.Or(err, m.writeFeeds()); err != nil {
				return fsm.Result{}, err
			}
			return apply(m, &c)
		},
	}
}

// Apply implements [fsm.Part].
func (m *Machine) Apply(tx *fsm.Tx, tag fsm.Tag, body []byte) (fsm.Result, error) {
	m.tx = tx
	if isWithRights(tag) {
		return m.applyWithRights(tag, body)
	}
	if isCapitalized(tag) {
		return m.applyCapitalized(tag, body)
	}
	if tag != fsm.TagAppend && rules[tag].apply != nil {
		if res, err := m.rejectDuringImport(tag, body); err != nil || res.Refused() {
			return res, err
		}
		return rules[tag].apply(m, body)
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
