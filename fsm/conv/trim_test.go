package conv_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/conv/verify"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

// TestTrimLongTexts: one command takes away fewer entries where their texts are long.
func TestTrimLongTexts(t *testing.T) {
	l := newFeeds(t)
	l.Must(t, now, fsmtest.Group("g", "ann", id(0)))
	long := strings.Repeat("😀", chat.TextRunesMax)
	const messages = 8
	for i := range uint64(messages) {
		l.Must(t, now, fsmtest.Send("g", "ann", id(i+1), long))
	}
	l.Must(t, now, conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: id(messages + 1)})
	commands := 0
	for {
		c, ok, err := conv.Due(l.Store, group, "g", now)
		if err != nil {
			t.Fatal(err)
		}
		if !ok {
			break
		}
		l.Must(t, now, c)
		commands++
	}
	if commands != 3 {
		t.Errorf("%d long messages went with %d commands, want 3", messages, commands)
	}
	if _, err := verify.Group(l.Store, group); err != nil {
		t.Error(err)
	}
}

// trimAll gives the conversation g all commands that it needs at a time, and verifies the rows before each.
func trimAll(t *testing.T, l *fsmtest.Log, nowMS int64) {
	t.Helper()
	for {
		if _, err := verify.Group(l.Store, group); err != nil {
			t.Fatal(err)
		}
		c, ok, err := conv.Due(l.Store, group, "g", nowMS)
		if err != nil {
			t.Fatal(err)
		}
		if !ok {
			return
		}
		l.Must(t, nowMS, c)
	}
}

// noCanary looks for the word that everything was written with which has to go.
func noCanary(t *testing.T, l *fsmtest.Log) {
	t.Helper()
	err := l.Store.Scan(nil, []byte{0xff}, false, func(k, val []byte) (bool, error) {
		if bytes.Contains(val, []byte("canary")) {
			t.Errorf("a row of kind %x still says %q", k[4:5], val)
		}
		return true, nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// TestNothingStaysOfDeletedConversation: neither titles, topics nor reactions, nor who was a member but did not
// write. His devices hear of the deletion, however late. What somebody sends there again leaves the logs.
func TestNothingStaysOfDeletedConversation(t *testing.T) {
	l := newFeeds(t)
	rows := fsmtest.NewCanary(l)
	members := []chat.Change{{User: "bob", Role: chat.Writer}, {User: "canary-left", Role: chat.Writer}}
	for i := range 95 {
		members = append(members, chat.Change{User: chat.UserID(fmt.Sprint("canary-", i)), Role: chat.Reader})
	}
	create := fsmtest.Group("g", "ann", id(0), members...)
	create.Title, create.MembersMax = "canary title", chat.GroupMembersMax
	l.Must(t, now, create)
	known := l.Index
	l.Must(t, now, fsmtest.Send("g", "ann", id(1), "canary text"))
	l.Must(t, now, conv.Act{Conv: "g", Sender: "bob", Device: "phone", ClientID: id(2), Type: chat.React, Target: 2, Text: "canary"})
	l.Must(t, now, conv.Alter{Conv: "g", Actor: "ann", Device: "phone", ClientID: id(3), Fields: chat.AlterTopic, Settings: chat.Settings{Topic: "canary topic"}})
	l.Must(t, now, fsmtest.Change("g", "ann", id(4), chat.NoRole, "canary-left"))
	for i := range uint64(3) { // more than one command removes
		var more []chat.Change
		for j := range chat.MembersPerCommand {
			more = append(more, chat.Change{User: chat.UserID(fmt.Sprint("canary-", i, "-", j)), Role: chat.Reader})
		}
		l.Must(t, now, conv.ChangeMembers{Conv: "g", Actor: "ann", Device: "phone", ClientID: id(10 + i), Changes: more})
	}
	l.Must(t, now, conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: id(5)})
	trimAll(t, l, now)
	noCanary(t, l)
	for key := range rows.Rows {
		t.Errorf("files keep what the row %x had", key)
	}
	if f := feedOf(t, l, reads.FeedQuery{User: "bob", After: known}); len(f.Rows) != 1 || !f.Rows[0].Deleted {
		t.Errorf("a device that was away gets %+v", f.Rows)
	}
	before := rows.Erased
	if res, err := l.Apply(now, fsmtest.Send("g", "ann", id(1), "canary text")); err != nil || res[0].Code != chat.NotFound || rows.Erased == before {
		t.Errorf("what is sent again gives %v, %v, and %d erasures", res, err, rows.Erased-before)
	}
	if res, err := l.Apply(now, conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: id(5)}); err != nil || res[0].Code != chat.OK {
		t.Errorf("the deletion again gives %v, %v", res, err)
	}
}

// TestLateEditOfADeletedMessage: its text leaves the logs, too, with each attempt that they have.
func TestLateEditOfADeletedMessage(t *testing.T) {
	l := newFeeds(t)
	rows := fsmtest.NewCanary(l)
	l.Must(t, now, fsmtest.Group("g", "ann", id(0)))
	l.Must(t, now, fsmtest.Send("g", "ann", id(1), "deleted"))
	l.Must(t, now, fsmtest.Send("g", "ann", id(2), "kept for a time"))
	l.Must(t, now, conv.Act{Conv: "g", Sender: "ann", Device: "phone", ClientID: id(3), Type: chat.Redact, Target: 2})
	late := func(id chat.ClientID, target chat.Seq) {
		t.Helper()
		before := rows.Erased
		res, err := l.Apply(now+chat.RetentionMinMS, conv.Act{Conv: "g", Sender: "ann", Device: "phone", ClientID: id, Type: chat.Edit, Target: target, Text: "late"})
		if err != nil || res[0].Code != chat.Invalid || rows.Erased != before+1 {
			t.Errorf("the edit gives %v, %v, and %d erasures", res, err, rows.Erased-before)
		}
	}
	late(id(4), 2)
	late(id(4), 2)
	l.Must(t, now, conv.Alter{
		Conv: "g", Actor: "ann", Device: "phone", ClientID: id(5), Fields: chat.AlterRetention,
		Settings: chat.Settings{RetentionMS: chat.RetentionMinMS},
	})
	l.Must(t, now+chat.RetentionMinMS, conv.Trim{Conv: "g", UpTo: 3})
	late(id(6), 3)
}

// TestDeletedOnce: members hear of a deletion, and not of each command that takes texts away then.
func TestDeletedOnce(t *testing.T) {
	l, m := newFeeds(t), &moves{}
	l.Must(t, now, fsmtest.Group("g", "ann", id(0), chat.Change{User: "bob", Role: chat.Writer}))
	l.Must(t, now, fsmtest.Send("g", "ann", id(1), "hello"))
	l.Machine.SetSink(m)
	l.Must(t, now, conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: id(2)})
	known := l.Index
	if f := feedOf(t, l, reads.FeedQuery{User: "bob", After: known - 1}); len(f.Rows) != 1 || !f.Rows[0].Deleted || len(m.list) != 1 {
		t.Errorf("after the deletion bob gets %+v, and the sink has heard %q", f.Rows, m.list)
	}
	l.Must(t, now, conv.Trim{Conv: "g", UpTo: 2})
	l.Must(t, now, conv.Trim{Conv: "g", UpTo: 3})
	if f := feedOf(t, l, reads.FeedQuery{User: "bob", After: known}); len(f.Rows) != 0 || len(m.list) != 1 {
		t.Errorf("after the texts have gone bob gets %+v, and the sink has heard %q", f.Rows, m.list)
	}
}

// TestDeletionAfterRetention: what the entries say that a conversation had trimmed before it was deleted goes, too.
func TestDeletionAfterRetention(t *testing.T) {
	l := newFeeds(t)
	create := fsmtest.Group("g", "ann", id(0))
	create.Title = "canary title"
	l.Must(t, now, create)
	l.Must(t, now, conv.Alter{
		Conv: "g", Actor: "ann", Device: "phone", ClientID: id(1), Fields: chat.AlterRetention,
		Settings: chat.Settings{RetentionMS: chat.RetentionMinMS},
	})
	l.Must(t, now, fsmtest.Send("g", "ann", id(2), "canary text"))
	l.Must(t, now, conv.Act{Conv: "g", Sender: "ann", Device: "phone", ClientID: id(3), Type: chat.React, Target: 3, Text: "canary"})
	const later = now + chat.RetentionMinMS
	trimAll(t, l, later)
	l.Must(t, later, conv.Delete{Conv: "g", Actor: "ann", Device: "phone", ClientID: id(4)})
	trimAll(t, l, later)
	noCanary(t, l)
}

// TestExpiredRows checks that the smaller rows of feature level 5 yield the same entries and proofs as those of level 4.
func TestExpiredRows(t *testing.T) {
	var results []string
	for level, want := range map[fsm.Level]string{
		fsm.Level4: "00020491a0f1c2b1340f03616e6e0570686f6e6501a3185c500070008000000000000011",
		fsm.Level5: "0402040203616e6e0570686f6e650001a3185c50112270008000000000000011",
	} {
		l := newFeeds(t)
		l.Must(t, now, fsm.RaiseLevel{To: level})
		l.Must(t, now, fsmtest.Group("g", "ann", id(0)))
		l.Must(t, now, conv.Alter{
			Conv: "g", Actor: "ann", Device: "phone", ClientID: id(1), Fields: chat.AlterRetention,
			Settings: chat.Settings{RetentionMS: chat.RetentionMinMS},
		})
		for seq := uint64(3); seq <= 40; seq++ {
			l.Must(t, now+int64(seq), with(fsmtest.Send("g", "ann", id(seq), "hello"), func(a *conv.Append) { a.ContentType = "text/markdown" }))
		}
		trimAll(t, l, now+35+chat.RetentionMinMS)
		p := rows.PrefixOf(group, "g")
		row, _, rowErr := l.Store.Get(p.EntryKey(nil, 17))
		if got := hex.EncodeToString(row[:len(row)-len(chat.Hash{})-fsm.SumBytes]); got != want {
			t.Errorf("level %d: the fields before the hash are %s, want %s", level, got, want)
		}
		page, pageErr := reads.ReadPage(l.Store, group, reads.Query{Conv: "g", All: true, Mode: reads.After, Limit: 40})
		proof, proofErr := reads.ReadProof(l.Store, group, reads.ProofQuery{Conv: "g", User: "ann", Seq: 36, OldSize: 19})
		if err := errors.Join(rowErr, pageErr, proofErr); err != nil {
			t.Fatal(err)
		}
		results = append(results, fmt.Sprint(page, proof, l.Must(t, now+chat.RetentionMinMS, fsmtest.Send("g", "ann", id(17), "hello"))))
	}
	if results[0] != results[1] {
		t.Errorf("the levels differ:\n%s\n%s", results[0], results[1])
	}
}
