package reads

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/wire"
)

// FileQuery asks which permissions users have for files of a conversation. The response has one [FileAccess] for each
// element of Asks.
type FileQuery struct {
	Conv  chat.ConvID
	Level wire.Level
	Asks  []FileAsk
}

// FileAsksMax is the maximum length of [FileQuery.Asks].
const FileAsksMax = 256

// FileAsk identifies one user and one file in a [FileQuery].
type FileAsk struct {
	User chat.UserID
	File chat.ClientID
}

// FileAccess is the response to a [FileAsk]. Non-members and former members get the zero value.
type FileAccess struct {
	Member bool // the user can currently read the conversation, or could create it as a direct conversation
	Writes bool
	Frozen bool      // nobody can upload, because the channel is archived
	Sent   bool      // the file is attached to a message, or was until it was deleted
	Reads  bool      // the user may read that message
	File   rows.File // set only if Reads is true
}

func (q *FileQuery) walk(c *flat.Codec) {
	for i := range flat.List(c, &q.Asks, FileAsksMax) {
		flat.Str8(c, &q.Asks[i].User)
		c.Fixed(q.Asks[i].File[:])
	}
}

func (a *FileAccess) walk(c *flat.Codec) {
	c.Flags(&a.Member, &a.Writes, &a.Sent, &a.Reads, &a.Frozen)
	if a.Reads {
		a.File.Walk(c)
	}
}

// Request encodes the query.
func (q FileQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryFile, Level: q.Level, Key: string(q.Conv)}, q.walk)
}

// Decode decodes the response.
func (q FileQuery) Decode(b []byte) ([]FileAccess, error) {
	return decode("file", b, func(list *[]FileAccess, c *flat.Codec) {
		*list = make([]FileAccess, len(q.Asks))
		for i := range *list {
			(*list)[i].walk(c)
		}
	})
}

func readFileAccess(r fsm.Reader, group uint32, conv chat.ConvID, q FileAsk) (a FileAccess, err error) {
	in, err := open("file", r, group, conv, q.User, false)
	if chat.CodeOf(err) == chat.NotFound {
		begins := chat.DirectPeer(conv, q.User) != ""
		return FileAccess{Member: begins, Writes: begins}, nil
	}
	if err != nil || in.see.Role == chat.NoRole && !sabotage.FileLeak() {
		return a, err
	}
	f, sent, err := rows.ReadFile(r, group, rows.FileKeyOf(conv, q.File))
	a = FileAccess{Member: true, Writes: in.row.RoleMay(in.see.Role, rows.Post), Sent: sent, Reads: sent && (in.see.Sees(f.Seq) || sabotage.FileLeak())}
	a.Frozen = in.row.Frozen(rows.ByUser, rows.Post)
	if a.Reads {
		a.File = f
	}
	if err == nil && !sent {
		a.Sent, err = rows.FileErased(r, group, f.Key)
	}
	return a, err
}

func answerFile(dst []byte, r fsm.Reader, group uint32, conv chat.ConvID, rest []byte) ([]byte, error) {
	var q FileQuery
	if !flat.Decode(rest, q.walk) {
		return dst, fsm.ErrRead()
	}
	for _, ask := range q.Asks {
		a, err := readFileAccess(r, group, conv, ask)
		if err != nil {
			return dst, err
		}
		dst = flat.Encode(dst, a.walk)
	}
	return dst, nil
}

// pickFiles restricts the page to messages with uploaded files.
func (in *reading) pickFiles() {
	in.pick = func(lo, hi chat.Seq, reverse bool, most int) (list []chat.Seq, err error) {
		err = in.r.Scan(in.prefix.Numbered(rows.KindFiles, lo), in.prefix.Numbered(rows.KindFiles, hi+1), reverse, func(k, _ []byte) (bool, error) {
			list = append(list, rows.LastSeq(k))
			return len(list) < most, nil
		})
		return list[:min(len(list), most)], err
	}
}

// UsageQuery asks one Raft group for the storage that a user's files use. If User is empty, the query asks for the Raft group's
// total, and for the users and conversations that use the most storage.
type UsageQuery struct {
	User chat.UserID
}

// SharesMax is the maximum length of each list in a [FileUsage].
const SharesMax = 200

// FileUsage is the response to a [UsageQuery].
type FileUsage struct {
	rows.Usage
	Users, Convs []Share // the largest first
}

// Share is the storage used by the files of one user or conversation.
type Share struct {
	Of string
	rows.Usage
}

// Largest sorts the list by descending size and truncates it to the maximum length `most`.
func Largest(list []Share, most int) []Share {
	slices.SortFunc(list, func(a, b Share) int { return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Of, b.Of)) })
	return list[:min(len(list), most)]
}

func (q *UsageQuery) walk(c *flat.Codec) { flat.Str8(c, &q.User) }

func (u *FileUsage) walk(c *flat.Codec) {
	u.Walk(c)
	for _, list := range [...]*[]Share{&u.Users, &u.Convs} {
		for i := range flat.List(c, list, SharesMax) {
			flat.Str8(c, &(*list)[i].Of)
			(*list)[i].Walk(c)
		}
	}
}

// Request encodes the query.
func (q UsageQuery) Request() ([]byte, error) {
	return request(fsm.ReadHeader{Kind: fsm.QueryFileUsage, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (UsageQuery) Decode(b []byte) (FileUsage, error) { return decode("usage", b, (*FileUsage).walk) }

func answerFileUsage(dst []byte, r fsm.Reader, group uint32, rest []byte) (_ []byte, err error) {
	var q UsageQuery
	if !flat.Decode(rest, q.walk) {
		return dst, fsm.ErrRead()
	}
	var u FileUsage
	u.Usage, err = rows.ReadUsage(r, group, q.User)
	if q.User == "" {
		err = cmp.Or(err, readShares(r, group, rows.UsageOfUser, &u.Users), readShares(r, group, rows.UsageOfConv, &u.Convs))
	}
	return flat.Encode(dst, u.walk), err
}

func readShares(r fsm.Reader, group uint32, letter byte, list *[]Share) error {
	err := rows.ScanUsage(r, group, letter, func(of string, u rows.Usage) {
		if of != "" {
			*list = append(*list, Share{of, u})
		}
		if len(*list) > 2*SharesMax {
			*list = Largest(*list, SharesMax)
		}
	})
	*list = Largest(*list, SharesMax)
	return err
}
