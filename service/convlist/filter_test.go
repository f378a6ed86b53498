package convlist_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

const openTicket chat.Data = `{"status":"open"}`

func TestFilteredListsOfOneConnection(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.setRole(chat.Writer)
	d := sessiontest.Login(t, sessiontest.Config(), in.Deps(), "bob", "desk")
	d.Send(`{"type":"feed","ref":1,"list":1,"filter":{"unread":true}}`)
	d.Send(`{"type":"feed","ref":2,"list":2,"filter":{"data":{"status":"open"}},"last":true}`)
	d.Send(`{"type":"feed","ref":3,"filter":{"kind":"group"}}`)
	d.Send(`{"type":"feed","ref":4,"list":4,"filter":{"convs":["a"]}}`)
	d.Send(`{"type":"feed","ref":5,"list":4,"close":true}`)
	d.Send(`{"type":"feed","ref":6,"list":6,"filter":{"kind":"channel"}}`)
	for i, want := range []int{0, 0, 1, 1, 0, 0} {
		if r := d.Answer(uint64(i + 1)); r.Type == wire.Error || len(r.Feed.Rows) != want {
			t.Fatalf("response %d is %+v, want %d rows", i+1, r, want)
		}
	}
	await := func(list uint64, excluded bool) {
		t.Helper()
		d.Find(fmt.Sprint("list ", list, ", excluded: ", excluded), func(r *wire.Reply) bool {
			row := rowOfA(r.Feed)
			return r.Feed.List == list && row.Conv != "" && row.Excluded == excluded && (row.Kind == 0) == excluded
		})
	}
	seq := in.say("hello")
	await(1, false)
	in.Must(t, conv.Marks{Conv: "a", Items: []conv.MarkItem{{Conv: "a", User: "bob", Read: seq}}})
	await(1, true)
	in.alter(conv.Options{Data: openTicket})
	await(2, false)
	in.setRole(chat.NoRole)
	await(2, true)
	pushes := make(map[uint64]int)
	for _, r := range d.Got() {
		if r.Type == wire.FeedType && r.Ref == 0 {
			pushes[r.Feed.List]++
		}
	}
	if len(pushes) != 2 || pushes[2] != 2 {
		t.Errorf("the updates by list are %v, want some for list 1 and two for list 2", pushes)
	}
}

func TestUnreadFilterIncludesFollowedThreads(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.setRole(chat.Writer)
	root := in.Must(t, conv.Append{Conv: "a", Sender: "bob", Device: "d", ClientID: in.id(), Text: "question"}).Seq
	in.post(conv.Append{Text: "answer", Target: root, ThreadOnly: true})
	if _, row := in.read(wire.FeedRequest{Filter: &wire.FeedFilter{Unread: true}}); row.Threads != 1 || row.Unread != 0 {
		t.Errorf("the row is %+v, want only an unread thread", row)
	}
}

// One request finds a conversation by its name, or the archived channels, among more conversations than fit on a page.
func TestSearchingTakesOneRequest(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.live.Close()
	in.setRole(chat.Writer) // of "a", which has no title
	for i := range 2 * wire.FeedRowsMax {
		id, title := chat.ConvID(fmt.Sprint("c", i, "x")), fmt.Sprint("Café ", i, "!")
		in.Must(t, conv.Create{Conv: id, Kind: chat.Channel, Title: title, Creator: "bob", Device: "d", ClientID: in.id()})
	}
	want := func(filter wire.FeedFilter, ids ...chat.ConvID) {
		t.Helper()
		f, _ := in.read(wire.FeedRequest{Filter: &filter})
		var got []chat.ConvID
		for _, row := range f.Rows {
			got = append(got, row.Conv)
		}
		slices.Sort(got)
		if !slices.Equal(got, ids) || f.Before != "" {
			t.Errorf("%+v selects %q with the cursor %q, want %q on one page", filter, got, f.Before, ids)
		}
	}
	want(wire.FeedFilter{Name: "CAFÉ 7!"}, "a", "c7x")
	want(wire.FeedFilter{Name: "C8X"}, "a", "c8x")
	want(wire.FeedFilter{Name: "unknown"}, "a")
	want(wire.FeedFilter{ChannelArchived: true})
	alter := conv.Alter{Conv: "c9x", Actor: "bob", Device: "d", ClientID: in.id()}
	in.Must(t, conv.AlterWithPermissions{Alter: alter, Options: conv.Options{Archiving: conv.Archive}})
	want(wire.FeedFilter{ChannelArchived: true}, "c9x")
}

func TestInvalidFilters(t *testing.T) {
	t.Parallel()
	in, ref := newInbox(t), uint64(1)
	ask := func(fields, want string) {
		t.Helper()
		ref++
		in.live.Send(fmt.Sprintf(`{"type":"feed","ref":%d,%s}`, ref, fields))
		if r := in.live.Answer(ref); !strings.Contains(r.Message, want) || (r.Type == wire.Error) != (want != "") {
			t.Errorf("%s: got %q, want %q", fields, r.Message, want)
		}
	}
	ask(`"filter":{"status":"open"}`, `unknown field "status"`)
	ask(`"filter":{"kind":"ticket"}`, "direct, group or channel")
	ask(`"filter":{"data":{"listing":{"id":17}}}`, "")
	ask(`"filter":{"data":{"status":{"$ne":"open"}}}`, "operators such as $ne are not supported")
	ask(`"filter":{"data":{"status":[{"$ne":"open"}]}}`, "string, number, boolean or null")
	ask(`"filter":{"data":{"status":[]}}`, "non-empty list")
	ask(`"filter":{"convs":[]}`, "1 to 100")
	ask(`"filter":{"convs":[`+strings.Repeat(`"a",`, wire.FeedConvsMax)+`"a"]}`, "100")
	ask(`"filter":{"data":{"a":"`+strings.Repeat("x", wire.FeedDataBytesMax)+`"}}`, "1024 bytes")
	ask(`"filter":{"name":"`+strings.Repeat("x", chat.TitleRunesMax+1)+`"}`, fmt.Sprint(chat.TitleRunesMax))
	ask(`"list":1`, "requires a filter")
	ask(`"close":true`, "number of a list")
	for i := range wire.FeedListsMax {
		ask(fmt.Sprintf(`"filter":{},"list":%d`, i+1), "")
	}
	ask(`"filter":{},"list":99`, "at most 16")
	ask(`"filter":{"unread":true},"list":1`, "")
	ask(`"close":true,"list":1`, "")
	ask(`"filter":{},"list":99`, "")
}

func TestFilterFindsFewAmongThousands(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.live.Close()
	in.setRole(chat.Writer)
	in.alter(conv.Options{Data: openTicket})
	in.say("hello")
	for i := range reads.FilterReadsMax + 10 {
		in.Room(t, chat.ConvID(fmt.Sprint(i)), "bob")
	}
	all := func(req wire.FeedRequest) (list []wire.FeedRow, token string, pages int) {
		for ; pages == 0 || req.Place != ""; pages++ {
			f, _ := in.read(req)
			list, token, req.Place = append(list, f.Rows...), token+f.Token, f.Before
		}
		return list, token, pages
	}
	filter := &wire.FeedFilter{Data: openTicket}
	list, token, pages := all(wire.FeedRequest{Filter: filter, Last: true})
	if len(list) != 1 || list[0].Data != openTicket || pages != 2 {
		t.Fatalf("%d pages have %+v, want one row on two pages", pages, list)
	}
	if list, _, _ = all(wire.FeedRequest{Filter: &wire.FeedFilter{Unread: true}, Last: true, Token: token}); len(list) != 1 {
		t.Errorf("the sync token of another filter gives %d rows, want the whole result", len(list))
	}
	in.Must(t, conv.SetMark{Conv: chat.DirectID("ann", "bob"), User: "bob", Device: "d", Mask: rows.Blocks, Flags: rows.Blocks})
	list, _, _ = all(wire.FeedRequest{Filter: filter, Last: true, Token: token})
	if len(list) > 3 || !slices.ContainsFunc(list, func(r wire.FeedRow) bool { return r.Last != nil && r.Last.Blocked }) {
		t.Errorf("a block sends %d rows, want the matching one without its text, and at most two excluded ones", len(list))
	}
}

// A sync token belongs to one name, and a renamed conversation leaves the list. A cluster below level 10 rejects the new conditions.
func TestSearchingFollowsRenamesAndLevels(t *testing.T) {
	t.Parallel()
	in := newInbox(t)
	in.live.Close()
	in.Must(t, conv.Create{Conv: "c", Kind: chat.Channel, Title: "Tea", Creator: "bob", Device: "d", ClientID: in.id()})
	fetch := func(b convlist.Backend, filter wire.FeedFilter, token string) (*wire.Reply, error) {
		return convlist.Fetch(t.Context(), b, &auth.Principal{User: "bob"}, &wire.FeedRequest{Filter: &filter, Token: token})
	}
	want := func(filter wire.FeedFilter, token string, excluded ...bool) string {
		t.Helper()
		reply, err := fetch(in.Cluster, filter, token)
		if err != nil || !slices.EqualFunc(reply.Feed.Rows, excluded, func(row wire.FeedRow, is bool) bool { return row.Excluded == is }) {
			t.Fatalf("%+v gives %+v, %v, want rows with excluded %v", filter, reply, err, excluded)
		}
		return reply.Feed.Token
	}
	want(wire.FeedFilter{Name: "tea"}, want(wire.FeedFilter{Name: "coffee"}, ""), false)
	token := want(wire.FeedFilter{Name: "tea"}, want(wire.FeedFilter{Name: "tea", ChannelArchived: true}, ""), false)
	want(wire.FeedFilter{Name: "tea"}, token)
	in.Must(t, conv.Alter{Conv: "c", Actor: "bob", Device: "d", ClientID: in.id(), Fields: chat.AlterTitle, Settings: chat.Settings{Title: "Coffee"}})
	want(wire.FeedFilter{Name: "tea"}, token, true)

	older := *in.Map()
	older.Level = uint32(fsm.Level9)
	for _, filter := range []wire.FeedFilter{{Name: "tea"}, {ChannelArchived: true}, {Unread: true}} {
		if _, err := fetch(withMap{in.Cluster, &older}, filter, ""); (chat.CodeOf(err) == chat.Invalid) != filter.Searches() {
			t.Errorf("at level 9, %+v gives the error %v", filter, err)
		}
	}
}

type withMap struct {
	convlist.Backend
	m *shard.Map
}

func (b withMap) Map() *shard.Map { return b.m }
