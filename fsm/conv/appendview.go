package conv

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// AppendView is a zero-copy view of an encoded [Append]. Its byte slices point into the command's bytes.
type AppendView struct {
	Conv, Sender, Device, ContentType, Text, Direct []byte
	ClientID, After                                 chat.ClientID

	Target      chat.Seq
	Mentions    [][]byte
	Attachments []chat.Attachment

	Forward    *chat.Origin
	Preview    *chat.LinkPreview
	SourceGone bool
	ThreadOnly bool
	Everyone   chat.Everyone

	Data      chat.Data
	More      bool
	Rewritten bool

	Groups   GroupMentions
	Controls Controls

	KeepUnread bool
	Visitor    bool

	clicker    chat.UserID // for a reply to a click, the user who pressed the button; set while the command is applied
	thread     chat.Seq    // for a reply to a reply, the thread's first message; set while the command is applied
	originalMS int64       // see [chat.Structure.OriginalTimeMS]; set by an import

	call *chat.CallSummary // set by [JoinCall]
}

func (v *AppendView) ofLevel3() bool {
	return v.ThreadOnly || v.Everyone != "" || v.Forward != nil || v.Preview != nil || v.SourceGone || describesMedia(v.Attachments)
}

func (v *AppendView) ofLevel4() bool { return v.Data != "" || v.More || v.Rewritten }

// ReadAppend decodes the body of an [Append] command, as returned by [fsm.Split].
func ReadAppend(body []byte) (AppendView, error) { return readMessage(fsm.TagAppend, body) }

func readMessage(tag fsm.Tag, body []byte) (v AppendView, err error) {
	if tag.Base() != fsm.TagAppend {
		return v, fsm.UnknownTag(tag)
	}
	f := fsm.ReadFields(body)
	for f.Next() {
		switch f.Num {
		case 1:
			v.Conv = f.Bytes()
		case 2:
			v.Sender = f.Bytes()
		case 3:
			v.Device = f.Bytes()
		case 4:
			v.ClientID = f.ID()
		case 5:
			v.After = f.ID()
		case 6:
			v.ContentType = f.Bytes()
		case 7:
			v.Text = f.Bytes()
		case 8:
			v.Direct = f.Bytes()
		case 9:
			v.Target = chat.Seq(f.Uint(math.MaxUint64))
		case 10:
			if len(v.Mentions) == 2*chat.MentionsMax {
				f.Refuse()
			}
			v.Mentions = append(v.Mentions, f.RepeatedBytes())
		case 11:
			a, err := fsm.ReadFrom[attachment](f.Message())
			if err != nil || len(v.Attachments) == 2*chat.AttachmentsMax {
				f.Refuse()
			}
			v.Attachments = append(v.Attachments, chat.Attachment(a))
		case 12:
			v.Forward = (*chat.Origin)(readOnce(&f, (*origin)(v.Forward)))
		case 13:
			v.Preview = (*chat.LinkPreview)(readOnce(&f, (*linkPreview)(v.Preview)))
		case 14:
			v.ThreadOnly = f.Uint(1) == 1
		case 15:
			if v.Everyone = chat.Everyone(f.Bytes()); !v.Everyone.Valid() {
				f.Refuse()
			}
		case 16:
			v.SourceGone = f.Uint(1) == 1
		case 17:
			v.Data = chat.Data(f.Bytes())
		case 18:
			v.More = f.Uint(1) == 1
		case 19:
			v.Rewritten = f.Uint(1) == 1
		case 20:
			repeated := !v.Groups.Empty()
			if v.Groups, err = fsm.ReadFrom[GroupMentions](f.Message()); err != nil || repeated || v.Groups.Empty() {
				f.Refuse()
			}
		case 21:
			repeated := !v.Controls.empty()
			if v.Controls, err = fsm.ReadFrom[Controls](f.Message()); err != nil || repeated || v.Controls.empty() {
				f.Refuse()
			}
		case 22:
			v.KeepUnread = f.Uint(1) == 1
		case 23:
			v.Visitor = f.Uint(1) == 1
		default:
			f.Refuse()
		}
	}
	want := fsm.TagAppend
	if f.Num >= 9 { // fields are in ascending order, and those from 9 on require feature level 2
		want = want.At(v.level())
	}
	if tag != want {
		f.Refuse()
	}
	return v, f.Err()
}

// level returns the feature level of a message that requires at least level 2.
func (v *AppendView) level() fsm.Level {
	switch {
	case v.Visitor:
		return fsm.Level10
	case v.KeepUnread:
		return fsm.Level9
	case !v.Controls.empty():
		return fsm.Level8
	case !v.Groups.Empty():
		return fsm.Level7
	case v.ofLevel4():
		return fsm.Level4
	case v.ofLevel3():
		return fsm.Level3
	}
	return fsm.Level2
}

// readOnce decodes a non-repeated field that holds a nested message. The parameter `before` is the value from an earlier
// occurrence of the same field. If `before` is not nil, the field is a duplicate and is rejected.
func readOnce[T any, P fsm.Walker[T]](f *fsm.Fields, before P) P {
	v, err := fsm.ReadFrom[T, P](f.Message())
	if err != nil || before != nil {
		f.Refuse()
	}
	return &v
}

type attachment chat.Attachment

func (a *attachment) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &a.Name)
	fsm.Text(f, 2, &a.Type)
	fsm.Uint(f, 3, &a.Size, math.MaxUint64)
	fsm.Text(f, 4, &a.URL)
	fsm.Text(f, 5, &a.Reference)
	fsm.Text(f, 6, &a.SHA256)
	fsm.Uint(f, 7, &a.Width, math.MaxUint64)
	fsm.Uint(f, 8, &a.Height, math.MaxUint64)
	fsm.Text(f, 9, &a.Alt)
	fsm.Text(f, 10, &a.File)
	fsm.Text(f, 11, &a.Blur)
	fsm.Uint(f, 12, &a.Preview, math.MaxUint64)
	fsm.Uint(f, 13, &a.DurationMS, math.MaxUint64)
	fsm.Text(f, 14, &a.Wave)
}

// Command converts the view to an [Append] that does not refer to the encoded bytes.
func (v *AppendView) Command() Append {
	var mentions []chat.UserID
	for _, u := range v.Mentions {
		mentions = append(mentions, chat.UserID(u))
	}
	return Append{
		Target: v.Target, Mentions: mentions, Attachments: v.Attachments,
		Forward: v.Forward, Preview: v.Preview, SourceGone: v.SourceGone, ThreadOnly: v.ThreadOnly, Everyone: v.Everyone,
		Data: v.Data, More: v.More, Rewritten: v.Rewritten, Groups: v.Groups, Controls: v.Controls, KeepUnread: v.KeepUnread, Visitor: v.Visitor,
		Conv: chat.ConvID(v.Conv), Sender: chat.UserID(v.Sender), Device: chat.DeviceID(v.Device),
		ClientID: v.ClientID, After: v.After,
		ContentType: string(v.ContentType), Text: string(v.Text), Direct: chat.UserID(v.Direct),
	}
}
