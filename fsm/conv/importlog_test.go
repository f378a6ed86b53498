package conv_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/wire/imports"
)

// newImportedScene has the completed import of [oldHistory], in which the reference of a message is 100 plus its sequence number.
func newImportedScene(t *testing.T) *scene {
	t.Helper()
	s, history := newImportScene(t), oldHistory()
	s.ok(fsm.RaiseLevel{To: fsm.Level5})
	for i := range history {
		if history[i].Op == conv.ImportMessage {
			history[i].Ref = uint64(101 + i)
		}
	}
	s.importBatch("a", 0, true, history...)
	return s
}

// extend sends a batch after the last imported entry. By default, an entry is from ann and has the time 1.
func (s *scene) extend(want chat.Code, entries ...conv.ImportEntry) conv.Import {
	s.Helper()
	for i := range entries {
		entries[i].TimeMS = max(entries[i].TimeMS, 1)
		if entries[i].Sender == "" {
			entries[i].Sender = "ann"
		}
	}
	c := conv.Import{Conv: s.in, Source: "a", After: s.importLog(1 << 40).Head, Entries: entries, Extend: true}
	s.want(want, c)
	return c
}

func (s *scene) importLog(after chat.Seq) (log imports.Log) {
	s.Helper()
	page := askScene(s, reads.ImportLogQuery{Conv: s.in, After: after, NowMS: now + int64(s.n)})
	if err := json.Unmarshal(page, &log); err != nil || len(page) > fsm.CommandBytesMax+1024 {
		s.Fatal(len(page), err)
	}
	return log
}

// records compares a page of the log, as JSON without quotes and times, with one line per record.
func (s *scene) records(after chat.Seq, want string) {
	s.Helper()
	var got strings.Builder
	for _, r := range s.importLog(after).Records {
		r.TimeMS = 0
		b, _ := json.Marshal(r)
		got.WriteString("\n\t\t" + strings.NewReplacer(`"type":`, "", `"time":0,"sender":`, "", `"`, "").Replace(string(b[1:len(b)-1])))
	}
	s.equal("the records", got.String(), want)
}

func TestImportLog(t *testing.T) {
	s := newImportedScene(t)
	s.say("bob", 0)
	s.ok(s.act("bob", chat.React, 5, "a"))
	s.ok(s.act("bob", chat.React, 5, "b"))
	s.ok(s.act("ann", chat.Edit, 5, "local"))
	s.ok(s.alter(chat.AlterSlow, chat.Settings{SlowMS: 1}))
	s.ok(s.alter(chat.AlterTopic, chat.Settings{}))
	s.extend(chat.OK,
		conv.ImportEntry{Op: conv.ImportMessage, Text: "late", Ref: imports.RefMax, Attachments: []chat.Attachment{{Name: "f", Reference: "r"}}},
		conv.ImportEntry{Op: conv.ImportEdit, Target: 12, Text: "later"},
		conv.ImportEntry{Op: conv.ImportUnreact, Sender: "eve", Target: 5, Text: "👍"},
		conv.ImportEntry{Op: conv.ImportUnpin, Target: 5},
		conv.ImportEntry{Op: conv.ImportSettings, Public: true, AdminsOnly: true, Archived: true, MembersMax: 9},
		conv.ImportEntry{Op: conv.ImportSettings, Title: "New", Set: conv.ImportSetArchived<<1 - 1},
	)
	s.records(0, `
		create,ann,kind:channel,title:Old,seq:1
		members,ann,members:[{user:eve,role:writer}],seq:2
		members,ann,members:[{user:eve,role:none}],seq:3
		members,ann,members:[{user:ann,role:owner},{user:bob,role:writer}],seq:4
		message,ann,text:question,ref:105,seq:5
		react,eve,target:5,text:👍,seq:6
		message,eve,target:5,text:answer,thread_only:true,ref:107,seq:7
		pin,ann,target:5,seq:8
		message,eve,ref:109,seq:9,erased:true
		erase,eve,target:9,seq:10
		message,eve,text:goodbye,ref:111,seq:11
		message,bob,seq:12,local:true
		react,bob,target:5,text:a,seq:13,local:true
		unreact,bob,target:5,text:a,seq:14,local:true
		react,bob,target:5,text:b,seq:14,local:true
		edit,ann,target:5,seq:15,local:true
		settings,ann,set:[topic],seq:17,local:true
		message,ann,text:late,attachments:[{name:f}],ref:9007199254740991,seq:18
		edit,ann,target:18,text:later,seq:19
		unreact,eve,target:5,text:👍,seq:20
		unpin,ann,target:5,seq:21
		settings,ann,public:true,admins_only:true,members_max:9,archived:true,set:[public,admins_only,archived],seq:22
		settings,ann,title:New,set:[title,topic,public,admins_only,archived],seq:23`)
	in := s.infoFor("bob")
	s.equal("the settings", []any{in.Title, in.Open, in.Listed, in.Archived, in.Permissions.MayPost(chat.Writer), in.Pinned}, "[New false false false true []]")
	s.equal("the header", s.importLog(23), imports.Log{Source: "a", Head: 23, Done: true, MembersMax: 9})
	s.equal("a conversation that was not imported", s.readCode(reads.ImportLogQuery{Conv: "g"}), chat.NotFound)
	s.equal("the list", askScene(s, reads.ImportsQuery{ConversationsQuery: reads.ConversationsQuery{Limit: 9}}).List[0].Source, "a")
}

func TestImportLogPages(t *testing.T) {
	s, next := newImportedScene(t), chat.Seq(12)
	for range 20 {
		batch := make([]conv.ImportEntry, 500)
		for i := range batch {
			batch[i] = conv.ImportEntry{Op: conv.ImportMessage, Text: "m", Ref: 100 + uint64(next)}
			if next == 100 || next == 102 {
				batch[i].Text = strings.Repeat("\x01", chat.TextRunesMax)
			}
			next++
		}
		s.extend(chat.OK, batch...)
	}
	seq := chat.Seq(11)
	for log := (imports.Log{Next: seq}); log.Next != 0; {
		log = s.importLog(log.Next)
		for _, r := range log.Records {
			if seq++; r.Seq != seq || r.Ref != 100+uint64(seq) {
				t.Fatalf("record %d has the sequence number %d and the reference %d", seq, r.Seq, r.Ref)
			}
		}
	}
	s.equal("the last record", seq, next-1)
}
