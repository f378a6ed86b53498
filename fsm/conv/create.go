package conv

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/ids"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// create begins a conversation. Creating again what is there already answers
// with the first entry.
func (m *Machine) create(c *Create) (fsm.Result, error) {
	if res := m.normalize(c, false); res.Refused() {
		return res, nil
	}
	h, taken, err := m.find([]byte(c.Conv))
	switch {
	case err != nil:
		return fsm.Result{}, err
	case taken:
		return fsm.Refuse(chat.Exists, "this conversation ID is not available: choose another"), nil
	case h != nil:
		return m.createAgain(h, c)
	}
	if res := ids.Check(&c.ClientID, m.tx.TimeMS); res.Refused() {
		return res, nil
	}
	_, res, err := m.begin(c)
	return res, err
}

func (m *Machine) createAgain(h *hot, c *Create) (fsm.Result, error) {
	raw := string(rows.ChangeBytes(c.Members))
	res, err := m.repeat(h, 1, func(e *rows.View) bool {
		if h.Kind == chat.Direct { // whichever of the two was first
			return c.Kind == chat.Direct
		}
		sameTitle := string(e.Title) == c.Title || m.tx.Level >= fsm.Level3 && chat.CleanName(string(e.Title)) == c.Title
		return string(e.Sender) == string(c.Creator) && sameTitle &&
			e.Kind == c.Kind && e.Policy == c.Policy && e.MembersMax == c.MembersMax &&
			string(e.ChangesRaw) == raw
	})
	if err != nil || res.Code == chat.OK {
		return res, err
	}
	seq, err := m.seen(h, &c.ClientID, []byte(c.Creator))
	if err != nil || seq != 0 {
		return res, err // conflict
	}
	return fsm.Refuse(chat.Exists, "a conversation with this ID already exists"), nil
}

// normalize fills in the defaults of a creation and checks its limits. Afterward, c.Members lists all initial members.
func (m *Machine) normalize(c *Create, private bool) fsm.Result {
	level := m.tx.Level
	if c.Policy == 0 {
		c.Policy = chat.FromJoin
	}
	switch title := checkSettings(&chat.Settings{Title: c.Title}, level); {
	case !level.ValidConvID(string(c.Conv)):
		return fsm.Refuse(chat.Invalid, "the conversation ID is malformed")
	case !level.ValidUserID(string(c.Creator)), !chat.ValidID(string(c.Device)):
		return fsm.Refuse(chat.Invalid, "the creator's user ID or device ID is malformed")
	case c.Policy != chat.FromJoin && c.Policy != chat.AllHistory:
		return fsm.Refuse(chat.Invalid, "unknown history policy")
	case title.Refused():
		return title
	case len(c.Members) > chat.MembersPerCommand:
		return fsm.Refuse(chat.TooLarge, "a conversation can be created with at most 100 members: add the others afterwards, up to 100 at a time")
	}
	if level >= fsm.Level3 {
		c.Title = chat.CleanName(c.Title)
	}
	var most uint32
	switch c.Kind {
	case chat.Direct:
		return normalizeDirect(c, level, private)
	case chat.Group:
		most = chat.GroupMembersMax
		if c.MembersMax == 0 {
			c.MembersMax = chat.GroupMembersSoft
		}
	case chat.Channel:
		most = chat.ChannelMembersMax
		if c.MembersMax == 0 {
			c.MembersMax = most
		}
	default:
		return fsm.Refuse(chat.Invalid, "unknown conversation kind: use direct, group or channel")
	}
	if private && (c.Kind != chat.Group || !chat.IsPrivateGroup(c.Conv)) {
		return fsm.Refuse(chat.Invalid, "an encrypted conversation must be a direct conversation, or a group whose ID is d~~ followed by a name that contains no ~")
	}
	if !private && rows.IsReserved(c.Conv) {
		return fsm.Refuse(chat.Invalid, "this ID is reserved for a direct conversation: choose another")
	}
	if c.MembersMax > most {
		return limitTooHigh(c.Kind, most)
	}
	all := make([]chat.Change, 0, 1+len(c.Members))
	if m.kind == rows.ByUser {
		all = append(all, chat.Change{User: c.Creator, Role: chat.Owner})
	}
	for _, ch := range c.Members {
		if !validMember(level, ch, chat.Reader) {
			return badMember
		}
		if ch.User != c.Creator || m.kind != rows.ByUser {
			all = append(all, ch)
		}
	}
	if m.kind != rows.ByUser { // a retry is then recognized whatever the order of its members
		slices.SortFunc(all, func(a, b chat.Change) int { return cmp.Compare(a.User, b.User) })
	}
	if res := checkMemberList(level, all, chat.Reader); res.Refused() {
		return res
	}
	if len(all) > int(c.MembersMax) {
		return m.tooManyMembers(c.Kind, c.MembersMax)
	}
	c.Members = all
	return fsm.Result{}
}

func normalizeDirect(c *Create, level fsm.Level, private bool) fsm.Result {
	idOf := chat.DirectID
	if private {
		idOf = chat.PrivateDirectID
	}
	others := slices.DeleteFunc(slices.Clone(c.Members), func(ch chat.Change) bool { return ch.User == c.Creator })
	if level >= fsm.Level3 && len(others) == 0 && len(c.Members) > 0 { // saved messages
		others = c.Members[:1]
	}
	switch {
	case len(others) != 1 || !level.ValidUserID(string(others[0].User)):
		return fsm.Refuse(chat.Invalid, "a direct conversation must have exactly two members")
	case c.Conv != idOf(c.Creator, others[0].User):
		return fsm.Refuse(chat.Invalid, "the ID of a direct conversation must be the one derived from its two members")
	case c.Title != "" || c.MembersMax > chat.DirectMembers:
		return fsm.Refuse(chat.Invalid, "a direct conversation cannot have a title or a custom member limit")
	}
	c.MembersMax, c.Policy = chat.DirectMembers, chat.FromJoin
	c.Members = slices.Compact([]chat.Change{{User: c.Creator, Role: chat.Writer}, {User: others[0].User, Role: chat.Writer}})
	return fsm.Result{}
}

func hasDouble(list []chat.Change) bool {
	users := make([]chat.UserID, len(list))
	for i, c := range list {
		users[i] = c.User
	}
	slices.Sort(users)
	return len(slices.Compact(users)) != len(list)
}

// begin writes a normalized creation. h is nil when its place is taken.
func (m *Machine) begin(c *Create) (*hot, fsm.Result, error) {
	h := &hot{Tail: rows.Tail{Prefix: rows.PrefixOf(m.tx.Group, c.Conv), ConvID: c.Conv}}
	h.Conv = rows.Conv{
		ID: c.Conv, Kind: c.Kind, Policy: c.Policy, MembersMax: c.MembersMax, Settings: chat.Settings{Title: c.Title},
		Members: len(c.Members),
	}
	if _, ok, taken, err := rows.ReadConv(m.tx.W, &h.Prefix, string(c.Conv)); err != nil || ok || taken {
		return nil, fsm.Refuse(chat.Exists, "this conversation ID is not available: choose another"), err
	}
	h.ids = ids.NewMemory(&h.Tail)
	for _, ch := range c.Members {
		if ch.Role == chat.Owner {
			h.Owners++
		}
		if ch.User == c.Creator { // who is likely to write first
			h.setRole(ch.User, ch.Role)
		}
		row := rows.Member{}
		row.Change(1, ch.Role, c.Policy)
		if err := m.setMember(h, ch.User, &row); err != nil {
			return nil, fsm.Result{}, err
		}
	}
	a := action{m: m, h: h, user: c.Creator, device: c.Device, id: c.ClientID}
	res, err := a.write(rows.View{
		Type: chat.Created, Title: []byte(c.Title), Kind: c.Kind, Policy: c.Policy, MembersMax: c.MembersMax,
		Changes: len(c.Members), ChangesRaw: rows.ChangeBytes(c.Members),
	})
	m.hot.put(h)
	return h, res, cmp.Or(err, m.setConv(h), m.list(h, c.Members, c.Creator, m.joinNew))
}

// beginDirect creates a direct conversation on the way to its first message, or to blocking the peer.
func (m *Machine) beginDirect(user, peer chat.UserID, device chat.DeviceID) (*hot, fsm.Result, error) {
	c := Create{Conv: chat.DirectID(user, peer), Kind: chat.Direct, Creator: user, Device: device, Members: []chat.Change{{User: peer}}}
	if res := m.normalize(&c, false); res.Refused() {
		return nil, res, nil
	}
	return m.begin(&c)
}

func (m *Machine) setConv(h *hot) error {
	if err := m.unabridge(h); err != nil {
		return err
	}
	return cmp.Or(m.put(h.Prefix.Numbered(rows.KindConv), &h.Conv), m.writeSummary(h))
}

func (m *Machine) setMember(h *hot, user chat.UserID, row *rows.Member) error {
	if h.place([]byte(user)) >= 0 { // members take no room before they do something
		h.setRole(user, row.Role)
	}
	if row.Role == chat.NoRole {
		if err := m.endGrant(h, user); err != nil {
			return err
		}
	}
	return m.put(rows.Named(&h.Prefix, rows.KindMember, user), row)
}
