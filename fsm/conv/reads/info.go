package reads

import (
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// ReadInfo returns a conversation's settings, members and latest sequence number. The reader must be a current member.
func ReadInfo(r fsm.Reader, group uint32, q InfoQuery) (chat.Info, error) {
	in, _, err := openFresh("info", r, group, (*Query)(&q))
	if err != nil {
		return chat.Info{}, err
	}
	if in.see.Role == chat.NoRole {
		return chat.Info{}, notFound("info")
	}
	t, err := rows.LoadTail(r, &in.prefix, in.row.ID, in.head.Seq)
	if err != nil {
		return chat.Info{}, err
	}
	until, err := restrictedUntil(r, &in.prefix, &in.row, q.User, in.see.Role)
	if err != nil {
		return chat.Info{}, err
	}
	level, err := fsm.ReadLevel(r, group) // a node of an older release cannot decode the fields of later levels
	if err != nil {
		return chat.Info{}, err
	}
	list, err := in.members()
	info := chat.Info{
		Conv: in.row.ID, Kind: in.row.Kind, Pinned: in.row.Pins, Policy: in.row.CurrentPolicy(),
		Head: t.Seq, MsgNo: t.MsgNo, TimeMS: t.TimeMS, Root: t.Tree.Root(), Role: in.see.Role,
		MemberCount: in.row.Members, Members: list, Permissions: in.row.Permissions,
		Listed: in.row.Listed, NonMember: level >= fsm.Level4 && in.row.Open && !in.joined && !q.All, Data: in.row.Data, Archived: in.row.Archived,
	}
	if level >= fsm.Level5 && in.row.Kind != chat.Direct {
		info.MembersMax = int(in.row.MembersMax)
	}
	if from := in.row.SharedFrom(); from > 1 {
		info.HistoryFrom = from
	}
	info.RestrictedUntilMS = until // the caller compares it with the current time
	info.SetSettings(in.row.Settings)
	return info, err
}

// MemberRowsMax limits the rows scanned for a member list, which keeps the scan to a few tenths of a second. The limit
// is needed because adding and removing users can create any number of rows for former members.
const MemberRowsMax = 100_000

// members returns the current members, skipping the rows of former members, which may be far more numerous. It stops
// once it has found all current members or reached the list's limit, and in any case after [MemberRowsMax] rows.
func (in *reading) members() ([]chat.Member, error) {
	if in.row.Indexed() {
		return in.lowestIDs("", chat.InfoMembersMax)
	}
	limit := min(chat.InfoMembersMax, in.row.Members)
	var list []chat.Member
	count := 0
	err := rows.Each(in.r, &in.prefix, rows.KindMember, func(user []byte, row rows.Member) bool {
		if row.Role != chat.NoRole {
			list = append(list, chat.Member{User: chat.UserID(user), Role: row.Role, Seq: row.Seq})
		}
		count++
		return len(list) < limit && count < MemberRowsMax
	})
	return list, err
}

// AppendInfo appends the encoded conversation details to dst, for sending to another node.
func AppendInfo(dst []byte, in *chat.Info) []byte {
	return flat.Encode(dst, func(c *flat.Codec) { walkInfo(in, c) })
}

func walkInfo(in *chat.Info, c *flat.Codec) {
	flat.Str8(c, &in.Conv)
	flat.Byte(c, &in.Kind)
	flat.Byte(c, &in.Policy)
	flat.Byte(c, &in.Role)
	flat.Str(c, &in.Title, utf8.UTFMax*chat.TitleRunesMax)
	flat.Uint(c, &in.Head)
	flat.Uint(c, &in.MsgNo)
	flat.Uint(c, &in.TimeMS)
	flat.Count(c, &in.MemberCount, chat.LargeChannelMembersMax)
	c.Fixed(in.Root[:])
	for i := range flat.List(c, &in.Members, chat.InfoMembersMax) {
		m := &in.Members[i]
		flat.Str8(c, &m.User)
		flat.Byte(c, &m.Role)
		flat.Uint(c, &m.Seq)
	}
	// The encoding ends early if the remaining fields are not set.
	s := in.Settings()
	ofLevel5 := in.MembersMax != 0 || in.Archived || rows.PermissionsLevel(in.Permissions) > fsm.Level5
	ofLevel4 := ofLevel5 || !in.Permissions.IsZero() || in.Listed || in.NonMember || in.HistoryFrom != 0 || in.Data != "" || in.RestrictedUntilMS != 0
	if !c.More(s != chat.Settings{Title: s.Title} || len(in.Pinned) > 0 || ofLevel4) {
		return
	}
	for i := 1; i < len(chat.SettingFields); i++ {
		f := &chat.SettingFields[i]
		switch v := f.In(&s).(type) {
		case *string:
			flat.Str(c, v, utf8.UTFMax*int(f.Max))
		case *bool:
			c.Flags(v)
		case *int64:
			flat.Uint(c, v)
		case *uint64:
			flat.Uint(c, v)
		}
		if f.Flag == chat.AlterOpen {
			flat.Uints(c, &in.Pinned, rows.PinsMax)
		}
	}
	in.SetSettings(s)
	if c.More(ofLevel4) {
		rows.WalkPermissions(c, &in.Permissions, fsm.Level4)
		c.Flags(&in.Listed, &in.NonMember, &in.Archived)
		flat.Uint(c, &in.HistoryFrom)
		flat.Str(c, (*string)(&in.Data), chat.DataBytesMax)
		flat.Uint(c, &in.RestrictedUntilMS)
	}
	if c.More(ofLevel5) {
		flat.Count(c, &in.MembersMax, chat.LargeChannelMembersMax)
	}
	rows.WalkLaterPermissions(c, &in.Permissions)
}
