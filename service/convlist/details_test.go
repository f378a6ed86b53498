package convlist_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// inbox is bob's view of the conversation "a", in which ann writes.
type inbox struct {
	*sessiontest.Cluster
	t     *testing.T
	live  *sessiontest.Device
	token string
	ids   uint64
}

func newInbox(t *testing.T) *inbox {
	t.Helper()
	in := &inbox{Cluster: sessiontest.New(t), t: t}
	in.Must(t, conv.Create{Conv: "a", Kind: chat.Group, Creator: "ann", Device: "d", ClientID: in.id()})
	in.say("before bob")
	in.live = sessiontest.Login(t, sessiontest.Config(), in.Deps(), "bob", "phone")
	in.live.Send(`{"type":"feed","ref":1,"last":true}`)
	in.token = in.live.Answer(1).Feed.Token
	return in
}

func (in *inbox) id() chat.ClientID {
	in.ids++
	return sessiontest.ID(in.ids)
}

func (in *inbox) post(c conv.Append) chat.Seq {
	in.t.Helper()
	c.Conv, c.Sender, c.Device, c.ClientID = "a", "ann", "d", in.id()
	return in.Must(in.t, c).Seq
}

func (in *inbox) say(text string) chat.Seq { return in.post(conv.Append{Text: text}) }

func (in *inbox) act(typ chat.EntryType, target chat.Seq, text string) conv.Act {
	return conv.Act{Conv: "a", Sender: "ann", Device: "d", ClientID: in.id(), Type: typ, Target: target, Text: text}
}

func (in *inbox) setRole(role chat.Role) {
	in.Must(in.t, conv.ChangeMembers{Conv: "a", Actor: "ann", Device: "d", ClientID: in.id(), Changes: []chat.Change{{User: "bob", Role: role}}})
}

func (in *inbox) alter(o conv.Options) {
	in.Must(in.t, conv.AlterWithPermissions{Alter: conv.Alter{Conv: "a", Actor: "ann", Device: "d", ClientID: in.id()}, Options: o})
}

func (in *inbox) read(req wire.FeedRequest) (wire.Feed, wire.FeedRow) {
	in.t.Helper()
	f, err := readFeed(in.t.Context(), in, "bob", &req)
	if err != nil {
		in.t.Fatal(err)
	}
	return f, rowOfA(f)
}

func rowOfA(f wire.Feed) wire.FeedRow {
	if i := slices.IndexFunc(f.Rows, func(r wire.FeedRow) bool { return r.Conv == "a" }); i >= 0 {
		return f.Rows[i]
	}
	return wire.FeedRow{}
}

// expect checks that a full list, an incremental list and the live list all show a text as the last message. "none" stands for no message.
func (in *inbox) expect(when, text string) wire.FeedRow {
	in.t.Helper()
	_, full := in.read(wire.FeedRequest{Last: true})
	if got := full.Last; got == nil && text != "none" || got != nil && got.Text != text {
		in.t.Fatalf("%s: the last message is %+v, want %q", when, got, text)
	}
	f, changed := in.read(wire.FeedRequest{Last: true, Token: in.token})
	if diff := cmp.Diff(full.Last, changed.Last); diff != "" || changed.Conv == "" {
		in.t.Fatalf("%s: the incremental list has %+v (-full +incremental):\n%s", when, changed, diff)
	}
	in.token = f.Token
	in.live.Await(when, func(got []wire.Reply) bool {
		for i := range slices.Backward(got) {
			if row := rowOfA(got[i].Feed); row.Conv != "" {
				return row.Version == full.Version && cmp.Equal(row.Last, full.Last)
			}
		}
		return false
	})
	if again, _ := in.read(wire.FeedRequest{Last: true, Token: in.token}); len(again.Rows) > 0 {
		in.t.Fatalf("%s: an unchanged list has the rows %+v", when, again.Rows)
	}
	return changed
}

func TestLastMessageFollowsEditsAndDeletions(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.setRole(chat.Writer)
	in.expect("with hidden history", "none")
	first := in.say("first")
	files := []chat.Attachment{{Name: "a.png", Type: "image/png", Reference: "1"}, {Name: "b", Reference: "2"}}
	second := in.post(conv.Append{Text: strings.Repeat("🍵", 201), ContentType: "text/plain", Attachments: files, More: true})
	row := in.expect("with a long message", strings.Repeat("🍵", 200))
	want := wire.LastMessage{
		Seq: second, TimeMS: row.TimeMS, Sender: "ann", ID: sessiontest.ID(in.ids).String(), Text: row.Last.Text, ContentType: "text/plain",
		Attachments: 2, AttachmentType: "image/png",
	}
	if diff := cmp.Diff(&want, row.Last); diff != "" {
		t.Errorf("the last message (-want +got):\n%s", diff)
	}
	in.Must(t, conv.Edit{Act: in.act(chat.Edit, second, "stream"), More: true})
	in.expect("during a stream", "stream")
	in.Must(t, conv.Edit{Act: in.act(chat.Edit, second, "streamed"), ContentType: "text/markdown"})
	if got := in.expect("after a stream", "streamed").Last.ContentType; got != "text/markdown" {
		t.Errorf("the content type is %q after an edit that changed it", got)
	}
	in.Must(t, in.act(chat.Edit, first, "edited"))
	in.post(conv.Append{Text: "in the thread", Target: first, ThreadOnly: true})
	in.expect("after an edit of an older message and a thread-only reply", "streamed")
	in.Must(t, in.act(chat.Redact, second, ""))
	in.expect("after a deletion", "edited")
	in.Must(t, in.act(chat.Redact, first, ""))
	in.expect("after the deletion of all visible messages", "none")
	in.alter(conv.Options{Policy: chat.AllHistory, ShareHistory: true})
	in.expect("with shared history", "before bob")
}

func TestLastMessageAndDataOfAFormerMember(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.setRole(chat.Writer)
	const data = `{"a":{"b":{"c":{"d":{"e":{"f":1}}}}}}` // the deepest that is allowed
	in.alter(conv.Options{Data: data})
	if row := in.expect("with data", "none"); row.Data != data {
		t.Errorf("the data is %q", row.Data)
	}
	in.say("for members")
	if row := in.expect("as a member", "for members"); row.Kind != 0 || row.Data != "" {
		t.Errorf("unchanged fields were sent again: %+v", row)
	}
	in.setRole(chat.NoRole)
	in.say("in bob's absence")
	if row := in.expect("as a former member", "none"); row.Kind == 0 || row.Data != "" {
		t.Errorf("the row does not remove the data: %+v", row)
	}
	in.setRole(chat.Writer)
	if row := in.expect("after returning", "for members"); row.Data != data {
		t.Errorf("the data is %q after returning", row.Data)
	}
	in.alter(conv.Options{Data: chat.EmptyData})
	if row := in.expect("without data", "for members"); row.Kind == 0 || row.Data != "" {
		t.Errorf("the row does not remove the data: %+v", row)
	}
}

func TestLastMessageExpires(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.setRole(chat.Writer)
	in.say("hello")
	retain := func(ms int64) {
		in.Must(t, conv.Alter{Conv: "a", Actor: "ann", Device: "d", ClientID: in.id(), Fields: chat.AlterRetention, Settings: chat.Settings{RetentionMS: ms}})
	}
	const century = 100 * 365 * 86_400_000
	retain(century)
	if m := in.expect("with retention", "hello").Last; m.ExpiresMS != m.TimeMS+century {
		t.Errorf("the message is %+v, and should expire after %d ms", m, int64(century))
	}
	retain(1000) // the cluster's timestamps are in the past
	in.expect("after the expiry, before the deletion", "none")
}

func TestLastMessageOfABlockedUser(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.setRole(chat.Writer)
	in.post(conv.Append{Text: "hello", Attachments: []chat.Attachment{{Name: "a", Reference: "1"}}})
	direct := chat.DirectID("ann", "bob")
	in.Must(t, conv.Append{Conv: direct, Direct: "bob", Sender: "ann", Device: "d", ClientID: in.id(), Text: "direct"})
	in.expect("before the block", "hello")
	in.Must(t, conv.SetMark{Conv: direct, User: "bob", Device: "d", Mask: rows.Blocks, Flags: rows.Blocks})
	if m := in.expect("after the block", "").Last; !m.Blocked || m.Attachments != 0 {
		t.Errorf("the message is %+v", m)
	}
	in.say("again")
	in.expect("after another message", "")
	in.Must(t, conv.SetMark{Conv: direct, User: "bob", Device: "d", Mask: rows.Blocks})
	in.expect("after unblocking", "again")
}

// splitCluster has a second Raft group, which stores only the slot of one conversation and responds if `up` is set.
type splitCluster struct {
	*sessiontest.Cluster
	shards *shard.Map
	up     bool
}

func (c *splitCluster) Map() *shard.Map { return c.shards }

func (c *splitCluster) ReadEach(ctx context.Context, parts []router.GroupRead, wait time.Duration) error {
	for i := range parts {
		if parts[i].Group == 2 {
			parts[i].Answered = c.up
			parts[i].Answer = reads.AppendFeed(nil, &reads.Feed{Index: 1})
		} else if err := c.Cluster.ReadEach(ctx, parts[i:i+1], wait); err != nil {
			return err
		}
	}
	return nil
}

func TestLastMessageIsWithheldWhileABlockCannotBeChecked(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.setRole(chat.Writer)
	in.say("hello")
	layout, slots := *in.Map(), shard.Spread(1)
	layout.Groups = append(slices.Clone(layout.Groups), shard.Group{ID: 2, Epoch: 1, Replicas: layout.Groups[1].Replicas})
	slots[shard.SlotOf(string(chat.DirectID("ann", "bob")))] = 2
	m, err := shard.New(layout, slots)
	if err != nil {
		t.Fatal(err)
	}
	c, token := &splitCluster{Cluster: in.Cluster, shards: m}, ""
	for _, want := range []string{"", "hello"} {
		f, err := readFeed(t.Context(), c, "bob", &wire.FeedRequest{Last: true, Token: token})
		if last := rowOfA(f).Last; err != nil || last == nil || last.Text != want || f.Partial == c.up {
			t.Fatalf("with the group up = %t, the last message is %+v (%v), want the text %q", c.up, last, err, want)
		}
		c.up, token = true, f.Token
	}
}

func TestTokenWithoutLastMessagesHidesNothing(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.setRole(chat.Writer)
	in.say("hello")
	in.Room(t, "gone", "bob")
	old, row := in.read(wire.FeedRequest{})
	if row.Conv == "" || row.Last != nil {
		t.Errorf("without last messages, the row is %+v", row)
	}
	in.Must(t, conv.Delete{Conv: "gone", Actor: "ann", Device: "d", ClientID: in.id()})
	f, row := in.read(wire.FeedRequest{Last: true, Token: old.Token})
	if row.Last == nil || !slices.ContainsFunc(f.Rows, func(r wire.FeedRow) bool { return r.Deleted }) {
		t.Errorf("with last messages, the rows are %+v", f.Rows)
	}
	in.say("new")
	plain, row := in.read(wire.FeedRequest{Token: f.Token})
	if len(plain.Rows) != 1 || row.Last != nil {
		t.Errorf("the changes without last messages are %+v", plain.Rows)
	}
	in.token = plain.Token
	in.expect("after a list without last messages", "new")

	late := sessiontest.Login(t, sessiontest.Config(), in.Deps(), "bob", "tablet")
	for ref, last := range []bool{false, true, false} {
		late.Send(fmt.Sprintf(`{"type":"feed","ref":%d,"last":%v}`, ref+1, last))
		if row := rowOfA(late.Answer(uint64(ref + 1)).Feed); (row.Last != nil) != last {
			t.Errorf("with last = %v, the row is %+v", last, row)
		}
	}
	in.say("newer")
	late.Find("an update with the message", func(r *wire.Reply) bool {
		m := rowOfA(r.Feed).Last
		return m != nil && m.Text == "newer"
	})
}
