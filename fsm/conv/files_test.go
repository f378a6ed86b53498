package conv_test

import (
	"encoding/hex"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
)

func upload(n uint64) chat.Attachment {
	return chat.Attachment{Name: "a", Type: "image/png", Size: 100, SHA256: strings.Repeat("ab", 32), File: id(n).String(), Preview: 10}
}

func (s *scene) withFiles(user chat.UserID, files ...uint64) conv.Append {
	c := fsmtest.Send(s.in, user, s.id(), "")
	for _, n := range files {
		c.Attachments = append(c.Attachments, upload(n))
	}
	return c
}

func (s *scene) file(user chat.UserID, n uint64) reads.FileAccess {
	return askScene(s, reads.FileQuery{Conv: s.in, Asks: []reads.FileAsk{{User: "stranger", File: id(n)}, {User: user, File: id(n)}}})[1]
}

func (s *scene) gallery() (seqs []chat.Seq) {
	for _, e := range askScene(s, reads.MessagesQuery{Query: reads.Query{Conv: s.in, User: "ann", All: true}, Files: true}).Entries {
		seqs = append(seqs, e.Seq)
	}
	return seqs
}

func (s *scene) orphans() int {
	list, err := rows.Orphans(s.log.Store, group, 10)
	if err != nil {
		s.Fatal(err)
	}
	return len(list)
}

func TestFilesBelongToOneMessage(t *testing.T) {
	s := newScene(t, fsm.Level3)
	album := s.withFiles("bob", 1, 2)
	seq := s.ok(album)
	s.say("ann", 0)
	s.equal("a retry", s.ok(album), seq)
	s.want(chat.Exists, s.withFiles("ann", 3, 2))
	s.want(chat.Invalid, s.withFiles("ann", 3, 3))
	s.equal("the gallery", s.gallery(), []chat.Seq{seq})
	s.equal("what bob takes", askScene(s, reads.UsageQuery{User: "bob"}).Usage, rows.Usage{Files: 2, Bytes: 220})
	all := askScene(s, reads.UsageQuery{})
	s.equal("the largest", []any{all.Usage, all.Users, all.Convs}, "[{2 220} [{bob {2 220}}] [{g {2 220}}]]")
}

func TestFilesAreForPresentMembers(t *testing.T) {
	s := newScene(t, fsm.Level3)
	s.ok(s.withFiles("bob", 1))
	s.role(chat.Writer, "late")
	s.role(chat.NoRole, "cy")
	for user, want := range map[chat.UserID]bool{"ann": true, "late": false, "cy": false, "stranger": false} {
		a := s.file(user, 1)
		s.equal("reading by "+string(user), []bool{a.Reads, a.File.Size != 0}, []bool{want, want})
	}
	s.equal("a former member", s.file("cy", 1), reads.FileAccess{})
	s.in = chat.DirectID("ann", "bob")
	s.equal("uploads to a direct conversation yet to begin", []bool{s.file("ann", 1).Writes, s.file("cy", 1).Writes}, "[true false]")
}

func TestFilesGoWithTheirMessage(t *testing.T) {
	for name, remove := range map[string]func(s *scene, seq chat.Seq){
		"erased": func(s *scene, seq chat.Seq) { s.ok(s.act("bob", chat.Redact, seq, "")) },
		"trimmed": func(s *scene, seq chat.Seq) {
			s.ok(s.alter(chat.AlterRetention, chat.Settings{RetentionMS: 1000}))
			s.n += 2000
			s.ok(conv.Trim{Conv: s.in, UpTo: seq})
		},
		"deleted": func(s *scene, _ chat.Seq) {
			last := s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
			s.equal("reading before the trim", s.file("ann", 1).Reads, false)
			s.ok(conv.Trim{Conv: s.in, UpTo: last})
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, fsm.Level3)
			seq := s.ok(s.withFiles("bob", 1, 2))
			f := s.file("bob", 2).File
			s.ok(conv.MoveFile{Key: f.Key, Sum: f.Sum, To: rows.InBucket})
			remove(s, seq)
			s.equal("file, gallery, usage and objects to delete",
				[]any{s.file("ann", 1).Reads, s.gallery(), askScene(s, reads.UsageQuery{}), s.orphans()}, "[false [] {{0 0} [] []} 1]")
		})
	}
}

// A late retry of an upload, or of its message, must not bring erased bytes back.
func TestErasedFilesStayErased(t *testing.T) {
	s := newScene(t, fsm.Level3)
	message := s.withFiles("bob", 1)
	seq := s.ok(message)
	s.ok(s.act("bob", chat.Redact, seq, ""))
	s.equal("a retry", s.ok(message), seq)
	s.want(chat.Exists, s.withFiles("bob", 1))
	s.equal("what its sender may do", s.file("bob", 1), reads.FileAccess{Member: true, Writes: true, Sent: true})

	erased := func(n uint64) bool {
		erased, err := rows.FileErased(s.log.Store, group, rows.FileKeyOf(s.in, id(n)))
		if err != nil {
			t.Fatal(err)
		}
		return erased
	}
	s.equal("this file and an unsent one are erased", []bool{erased(1), erased(2)}, "[true false]")
	last := s.ok(conv.Delete{Conv: s.in, Actor: "ann", Device: "phone", ClientID: s.id()})
	s.ok(conv.Trim{Conv: s.in, UpTo: last})
	s.equal("with their conversation", []bool{erased(1), erased(2)}, "[true true]")
}

func TestFatesOfFiles(t *testing.T) {
	s := newScene(t, fsm.Level3)
	s.ok(s.withFiles("bob", 1, 2, 3))
	s.ok(s.act("bob", chat.Redact, s.ok(s.withFiles("bob", 4)), ""))
	for n, to := range map[uint64]rows.Where{2: rows.InBucket, 3: rows.Expired} {
		f := s.file("bob", n).File
		s.ok(conv.MoveFile{Key: f.Key, Sum: f.Sum, To: to})
	}
	var q reads.FateQuery
	for n := range uint64(5) {
		q.Files = append(q.Files, rows.FileKeyOf(s.in, id(n+1)))
	}
	q.Files = append(q.Files, rows.FileKeyOf("elsewhere", id(4)))
	s.equal("on the nodes, in the bucket, expired, erased, unsent, of another group",
		askScene(s, q), []reads.Fate{{}, {InBucket: true}, {Gone: true}, {Gone: true}, {}, {}})
}

func TestFilesMove(t *testing.T) {
	s := newScene(t, fsm.Level3)
	seq := s.ok(s.withFiles("bob", 1))
	f := s.file("bob", 1).File
	check := func(after string, where rows.Where, orphans int) {
		t.Helper()
		s.equal("place and objects to delete after "+after, []any{s.file("ann", 1).File.Where, s.orphans()}, []any{where, orphans})
	}
	s.ok(conv.MoveFile{Key: f.Key, To: rows.InBucket})
	check("a copy of other bytes", rows.OnNodes, 1)
	s.ok(conv.MoveFile{Key: f.Key, Sum: f.Sum, To: rows.InBucket})
	check("a copy that is about to be deleted", rows.OnNodes, 1)
	s.ok(conv.ForgetObject{Key: f.Key})
	s.ok(conv.MoveFile{Key: f.Key, Sum: f.Sum, To: rows.InBucket})
	check("a copy", rows.InBucket, 0)
	for range 2 {
		s.ok(conv.MoveFile{Key: f.Key, Sum: f.Sum, To: rows.Expired})
	}
	check("its time", rows.Expired, 1)
	s.equal("usage", askScene(s, reads.UsageQuery{User: "bob"}).Usage, rows.Usage{})
	s.want(chat.Invalid, conv.MoveFile{Key: f.Key, Sum: f.Sum, To: rows.OnNodes})
	s.ok(s.act("bob", chat.Redact, seq, ""))
}

func TestFilesNeedLevel3(t *testing.T) {
	s := newScene(t, fsm.Level2)
	s.want(chat.UnsupportedVer, s.withFiles("bob", 1))
}

var someFile = rows.FileKey{Place: [16]byte{1}, ID: chat.ClientID{2}}

const someFileHex = "0a1001000000000000000000000000000000121002000000000000000000000000000000"

func TestBytesOfAFileRow(t *testing.T) {
	row := rows.File{Where: rows.OnNodes, Size: 300, Preview: 2, Type: "t", Conv: "g", Seq: 5, TimeMS: 6, By: "u"}
	if got, want := hex.EncodeToString(rows.Append(nil, &row)), "01ac02"+strings.Repeat("00", 32)+"020174016705060175"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
