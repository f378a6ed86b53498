package export_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/accounttest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// cluster has the real machines, in memory.
type cluster struct {
	export.Cluster
	t     testing.TB
	store *accounttest.Store
	ids   uint64
}

func (c *cluster) id() chat.ClientID {
	c.ids++
	return fsmtest.IDv4(c.ids)
}

func (c *cluster) do(commands ...fsm.Command) {
	c.t.Helper()
	for _, cmd := range commands {
		c.store.Propose("", fsm.Encode(nil, cmd), time.Time{}, func(res fsm.Result, err error) {
			if err != nil || res.Refused() {
				c.t.Fatalf("%+v: %+v, %v", cmd, res, err)
			}
		})
	}
}

func (c *cluster) act(by chat.UserID, what chat.EntryType, target chat.Seq, text string) conv.Act {
	return conv.Act{Conv: "tea", Sender: by, Device: "phone", ClientID: c.id(), Type: what, Target: target, Text: text}
}

func newCluster(tb testing.TB) *cluster {
	tb.Helper()
	c := &cluster{t: tb, store: accounttest.New(tb)}
	accounts := account.New(account.Deps{Store: c.store, Now: time.Now, Log: slog.New(slog.DiscardHandler)})
	c.Cluster = export.Cluster{ID: "c1", Reader: c.store, Accounts: accounts, Now: time.Now}
	return c
}

// talked has texts that say whether they may be in an export.
func talked(tb testing.TB) *cluster {
	tb.Helper()
	c := newCluster(tb)
	bob := chat.Change{User: "bob", Role: chat.Writer}
	c.do(
		user.Register{User: "bob", Password: "hidden hash"}, user.SetProfile{User: "bob", Profile: []byte(`{"name":"Bob <b>"}`)},
		fsmtest.Group("tea", "ann", c.id(), bob), fsmtest.Send("tea", "ann", c.id(), "ann's \"茶\"\n\u2028<\x01"),
		fsmtest.Send("tea", "bob", c.id(), "hidden first"), c.act("bob", chat.Edit, 3, "hidden edit"), c.act("bob", chat.Redact, 3, ""),
		c.act("bob", chat.React, 2, "👍"),
		fsmtest.Group("left", "ann", c.id(), bob), fsmtest.Send("left", "bob", c.id(), "bob's farewell"), fsmtest.Change("left", "ann", c.id(), chat.NoRole, "bob"),
		fsmtest.Group("gone", "ann", c.id(), bob), fsmtest.Send("gone", "bob", c.id(), "hidden, and not trimmed yet"),
		conv.Delete{Conv: "gone", Actor: "ann", Device: "phone", ClientID: c.id()},
		fsmtest.Group("own", "bob", c.id()),
	)
	return c
}

// both gives the export of a conversation and that of a user.
func (c *cluster) both() (tea, bob []byte) {
	c.t.Helper()
	var a, b bytes.Buffer
	_, errA := c.Conversation(c.t.Context(), &a, "tea")
	_, errB := c.User(c.t.Context(), &b, "bob")
	if errA != nil || errB != nil {
		c.t.Fatal(errA, errB)
	}
	return a.Bytes(), b.Bytes()
}

func verified(t *testing.T, file []byte, want string) {
	t.Helper()
	s, err := export.Verify(bytes.NewReader(file))
	got := fmt.Sprintf("%d entries, %d erased", s.Entries, s.Erased)
	for _, tree := range s.Trees {
		got += fmt.Sprintf(", %s of %d", tree.Conv, tree.Size)
	}
	if err != nil || got != want {
		t.Errorf("Verify = %s, %v, want %s, of\n%.4000s", got, err, want, file)
	}
}

func TestExports(t *testing.T) {
	c := talked(t)
	tea, bob := c.both()
	verified(t, tea, "6 entries, 2 erased, tea of 6")
	verified(t, bob, "6 entries, 2 erased, left of 3, own of 1, tea of 6")
	has := func(file []byte, text string) bool { return bytes.Contains(file, []byte(text)) }
	if has(tea, "hidden") || has(bob, "hidden") || has(bob, "ann's") || !has(tea, "ann's") || !has(bob, "bob's farewell") || !has(bob, `"profile"`) {
		t.Errorf("the files are\n%s\n%s", tea, bob)
	}
	var none bytes.Buffer
	_, errGone := c.Conversation(t.Context(), &none, "gone")
	_, errNever := c.Conversation(t.Context(), &none, "never")
	_, errNobody := c.User(t.Context(), &none, "nobody")
	for _, err := range []error{errGone, errNever, errNobody} {
		if chat.CodeOf(err) != chat.NotFound || none.Len() > 0 {
			t.Errorf("%v with %q, want not_found", err, &none)
		}
	}
	if err := c.Accounts.Delete(t.Context(), "bob"); err != nil {
		t.Fatal(err)
	}
	if _, bob = c.both(); has(bob, "Bob") || !has(bob, "bob's farewell") {
		t.Errorf("of a deleted user:\n%s", bob)
	}
}

// TestFilesOfFormat1 stay valid for good.
func TestFilesOfFormat1(t *testing.T) {
	for name, want := range map[string]string{
		"conversation": "6 entries, 2 erased, tea of 6", "user": "6 entries, 2 erased, left of 3, own of 1, tea of 6",
	} {
		file, err := os.ReadFile("testdata/" + name + ".jsonl")
		if err != nil {
			t.Fatal(err)
		}
		verified(t, file, want)
	}
}

func report(tb testing.TB) []byte {
	tb.Helper()
	file, err := os.ReadFile("testdata/report.jsonl")
	if err != nil {
		tb.Fatal(err)
	}
	return file
}

// TestFileOfFormat2 stays valid for good. Package test/private makes and forges such files.
func TestFileOfFormat2(t *testing.T) {
	if s, err := export.Verify(bytes.NewReader(report(t))); err != nil || s.Signed != 2 || len(s.Trees) != 3 {
		t.Errorf("Verify = %+v, %v", s, err)
	}
}

// busy has somebody write before each read, or the quorum go after some.
type busy struct {
	*cluster
	reads, failAt int
}

func (b *busy) Read(ctx context.Context, req []byte) ([]byte, error) {
	b.do(fsmtest.Send("tea", "bob", b.id(), "meanwhile"))
	if b.reads++; b.reads == b.failAt {
		return nil, chat.E("read", chat.Unavailable, "no quorum", nil)
	}
	return b.store.Read(ctx, req)
}

func TestWhileOthersWrite(t *testing.T) {
	c := talked(t)
	for i := range chat.PageEntriesMax + 10 {
		c.do(fsmtest.Send("tea", "ann", c.id(), fmt.Sprint(i)))
	}
	c.do(fsmtest.Send("tea", "bob", c.id(), "a"+strings.Repeat("\x01", chat.TextRunesMax-1)))
	c.Reader = &busy{cluster: c}
	tea, bob := c.both()
	verified(t, tea, "218 entries, 2 erased, tea of 218")
	if _, err := export.Verify(bytes.NewReader(bob)); err != nil {
		t.Error(err)
	}
	c.Reader = &busy{cluster: c, failAt: 4}
	var cut bytes.Buffer
	_, err := c.Conversation(t.Context(), &cut, "tea")
	if _, refused := export.Verify(&cut); chat.CodeOf(err) != chat.Unavailable || chat.CodeOf(refused) != chat.Corrupt {
		t.Errorf("an export that breaks off: %v, and verified: %v", err, refused)
	}
}

func refused(t *testing.T, what string, file []byte) {
	t.Helper()
	if _, err := export.Verify(bytes.NewReader(file)); chat.CodeOf(err) != chat.Corrupt && chat.CodeOf(err) != chat.UnsupportedVer {
		t.Errorf("%s: Verify = %v", what, err)
	}
}

func TestEveryByteCounts(t *testing.T) {
	tea, bob := talked(t).both()
	bits := 1 // another one in each byte
	if os.Getenv("CHATNODE_SLOW") != "" {
		bits = 8
	}
	for _, file := range [][]byte{tea, bob} {
		for i := range file {
			for bit := range bits {
				changed := slices.Clone(file)
				changed[i] ^= 1 << ((i + bit) % 8)
				refused(t, fmt.Sprint("byte ", i), changed)
			}
			if bits > 1 || i == 0 || file[i] == '\n' || file[i-1] == '\n' {
				refused(t, fmt.Sprint("cut at ", i), file[:i])
			}
		}
		refused(t, "twice", slices.Concat(file, file))
		refused(t, "a line more", slices.Concat(file, []byte("\n")))
		refused(t, "CRLF", bytes.ReplaceAll(file, []byte("\n"), []byte("\r\n")))
		refused(t, "BOM", slices.Concat([]byte("\ufeff"), file))
	}
}

// resealed gives a changed file the last line that fits it.
func resealed(file string) []byte {
	body := file[:strings.LastIndex(file, `{"type":"end"`)]
	return fmt.Appendf(nil, "%s{\"type\":\"end\",\"entries\":%d,\"sha256\":\"%x\"}\n", body, strings.Count(body, `{"type":"entry"`), sha256.Sum256([]byte(body)))
}

func TestProofsNoticeWhatAChecksumDoesNot(t *testing.T) {
	tea, bob := talked(t).both()
	for _, file := range []string{string(tea), string(bob)} {
		if string(resealed(file)) != file {
			t.Fatal("the test seals otherwise")
		}
		for _, change := range [][2]string{
			{"👍", "👎"}, {`"target":2`, `"target":1`}, {`"sender":"bob"`, `"sender":"ann"`}, {`"size":6`, `"size":9`}, {`"time":1`, `"time":2`},
			{`"was":"message"`, `"was":"message","text":"planted"`}, {`"entry":{`, `"entry":{},"entry":{`},
		} {
			refused(t, change[1], resealed(strings.Replace(file, change[0], change[1], 1)))
		}
	}
	refused(t, "an entry as a row", resealed(strings.Replace(string(bob), `{"type":"row"`, `{"type":"row","type":"entry","TYPE":"row"`, 1)))
	lines := slices.Collect(strings.Lines(string(tea)))
	for i := range len(lines) - 1 {
		refused(t, fmt.Sprint("without line ", i+1), resealed(strings.Join(slices.Delete(slices.Clone(lines), i, i+1), "")))
	}
}

func FuzzVerify(f *testing.F) {
	tea, bob := talked(f).both()
	f.Add(tea)
	f.Add(bob)
	f.Add(report(f))
	f.Fuzz(func(t *testing.T, file []byte) {
		if _, err := export.Verify(bytes.NewReader(file)); err != nil {
			refused(t, "any", file)
		}
	})
}

// TestMalformedSettings exports values that earlier releases accepted.
func TestMalformedSettings(t *testing.T) {
	c := talked(t)
	deep := strings.Repeat("[", 8000) + strings.Repeat("]", 8000)
	c.do(user.SetSetting{User: "bob", Name: "a", Value: []byte("\"\xff\xfe\"")}, user.SetSetting{User: "bob", Name: "b", Value: []byte(deep)})
	_, file := c.both()
	if _, err := export.Verify(bytes.NewReader(file)); err != nil {
		t.Error(err)
	}
	if !utf8.Valid(file) || !bytes.Contains(file, []byte(`"base64":"Iv/+Ig=="`)) || !bytes.Contains(file, []byte(`"value":"`+deep+`"`)) {
		t.Errorf("want UTF-8 that contains both settings as strings, got %.1500q", file)
	}
}

// An earlier release marked a user's export that it wrote during an upgrade.
func TestIncompleteExportIsReported(t *testing.T) {
	_, bob := talked(t).both()
	header, rest, _ := strings.Cut(string(bob), "\n")
	for row, want := range map[string]bool{"": false, `{"type":"row","kind":"incomplete","value":"upgrade_in_progress"}` + "\n": true} {
		if got, err := export.Verify(bytes.NewReader(resealed(header + "\n" + row + rest))); err != nil || got.Incomplete != want {
			t.Errorf("Verify = %+v, %v, want incomplete %v", got, err, want)
		}
	}
}
