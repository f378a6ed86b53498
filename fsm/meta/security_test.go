package meta

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

func node3(id shard.NodeID) shard.Node {
	n := node(id)
	n.Level = 3
	return n
}

// level3 is a cluster of n1 at level 3.
func level3(t *testing.T) *log {
	t.Helper()
	l := newLog(t)
	for _, c := range []fsm.Command{boot(), UpdateNode{node3("n1")}, fsm.RaiseLevel{To: 3}} {
		if res := l.apply(c); res.Refused() {
			t.Fatalf("%T: %+v", c, res)
		}
	}
	return l
}

func (l *log) at(timeMS int64, c fsm.Command) fsm.Result {
	l.t.Helper()
	var w fsm.BatchWriter
	w.Add(chat.Salt{}, fsm.Encode(nil, c))
	res, err := l.m.Apply(l.s, 1, w.Finish(fsm.Stamp{TimeMS: timeMS}), nil)
	if err != nil {
		l.t.Fatal(err)
	}
	return res[0]
}

type query[T any] interface {
	Request() ([]byte, error)
	Decode([]byte) (T, error)
}

// ask gives the answer, and its bytes.
func ask[T any](l *log, q query[T]) (T, []byte) {
	l.t.Helper()
	req, _ := q.Request()
	b, err := Answer(nil, l.s, req)
	if err != nil {
		l.t.Fatal(err)
	}
	v, err := q.Decode(b)
	if err != nil {
		l.t.Fatal(err)
	}
	return v, b
}

func authority(name string) Authority { return Authority{[]byte(name), []byte("key of " + name)} }

func TestOneUseTokens(t *testing.T) {
	l := level3(t)
	const hour = 3_600_000
	open, bound, late, revoked := HashToken("open"), HashToken("bound"), HashToken("late"), HashToken("revoked")
	wiped := node3("n2")
	wiped.Incarnation[0]++
	for _, s := range []struct {
		name string
		at   int64
		cmd  fsm.Command
		want chat.Code
		says string
	}{
		{"too short", 1, CreateToken{open, TokenLifeMinMS - 1, ""}, chat.Invalid, ""},
		{"too long", 1, CreateToken{open, TokenLifeMaxMS + 1, ""}, chat.Invalid, ""},
		{"for a malformed id", 1, CreateToken{open, hour, "a b"}, chat.Invalid, ""},
		{"before it is made", 1, JoinNode{open, node3("n2")}, chat.BadToken, ""},
		{"for any", 1, CreateToken{open, hour, ""}, chat.OK, ""},
		{"for one", 1, CreateToken{bound, hour, "n4"}, chat.OK, ""},
		{"to expire", 1, CreateToken{late, TokenLifeMinMS, ""}, chat.OK, ""},
		{"to revoke", 1, CreateToken{revoked, hour, ""}, chat.OK, ""},
		{"a refused join spends nothing", 2, JoinNode{open, node("n2")}, chat.UnsupportedVer, ""},
		{"first use", 2, JoinNode{open, node3("n2")}, chat.OK, ""},
		{"the same directory again", 3, JoinNode{open, node3("n2")}, chat.OK, ""},
		{"another directory", 3, JoinNode{open, wiped}, chat.Exists, ""},
		{"a repeated creation does not renew it", 3, CreateToken{open, hour, ""}, chat.OK, ""},
		{"second use", 3, JoinNode{open, node3("n3")}, chat.Forbidden, "used by node n2"},
		{"another node's", 3, JoinNode{bound, node3("n3")}, chat.Forbidden, "for node n4"},
		{"its node", 3, JoinNode{bound, node3("n4")}, chat.OK, ""},
		{"expired", 1 + TokenLifeMinMS, JoinNode{late, node3("n3")}, chat.Forbidden, "expired"},
		{"revoke", 4, RevokeToken{revoked.ID()}, chat.OK, ""},
		{"revoke again", 4, RevokeToken{revoked.ID()}, chat.NotFound, ""},
		{"revoked", 4, JoinNode{revoked, node3("n3")}, chat.BadToken, ""},
		{"the shared one still holds", 4, JoinNode{HashToken("secret"), node3("n3")}, chat.OK, ""},
	} {
		if res := l.at(s.at, s.cmd); res.Code != s.want || !strings.Contains(res.Msg, s.says) {
			t.Errorf("%s: %+v, want %q and %q", s.name, res, s.want, s.says)
		}
	}
	all, told := ask(l, TokensQuery{})
	if len(all) != 3 || bytes.Contains(told, open[:]) {
		t.Errorf("the list is %+v, want three tokens and no hash", all)
	}
	for _, h := range []TokenHash{open, HashToken("secret")} {
		if got, ok, err := FindToken(l.s, h.ID()); got != h || !ok || err != nil {
			t.Errorf("FindToken(%s) = %x, %v, %v", h.ID(), got, ok, err)
		}
	}
	for i := range TokensOpenMax + 1 { // the earlier ones have expired, and go
		if res := l.at(2*hour, CreateToken{HashToken(fmt.Sprint(i)), hour, ""}); res.Refused() != (i == TokensOpenMax) {
			t.Fatalf("token %d: %+v", i, res)
		}
	}
	if all, _ := ask(l, TokensQuery{}); len(all) != TokensOpenMax {
		t.Errorf("%d tokens, want %d", len(all), TokensOpenMax)
	}
}

func TestTrustGoesStepByStep(t *testing.T) {
	l := level3(t)
	a, b := authority("a"), authority("b")
	for _, s := range []struct {
		cmd  fsm.Command
		code chat.Code
		want string // version, mode, authorities, signer, exposed
	}{
		{AdvanceTrust{0}, chat.OK, "{0 0 [] 0 false}"},
		{AddAuthority{}, chat.Invalid, "{0 0 [] 0 false}"},
		{AddAuthority{0, a, false}, chat.OK, "{1 1 [[97]] 0 true}"},
		{AddAuthority{0, a, false}, chat.OK, "{1 1 [[97]] 0 true}"},
		{AddAuthority{1, b, false}, chat.Conflict, "{1 1 [[97]] 0 true}"},
		{AdvanceTrust{1}, chat.OK, "{2 2 [[97]] 0 true}"},
		{AdvanceTrust{1}, chat.OK, "{2 2 [[97]] 0 true}"},
		{AdvanceTrust{2}, chat.OK, "{3 3 [[97]] 0 true}"},
		{AdvanceTrust{3}, chat.OK, "{3 3 [[97]] 0 true}"},
		{AddAuthority{2, b, false}, chat.Conflict, "{3 3 [[97]] 0 true}"},
		{AddAuthority{3, b, false}, chat.OK, "{4 3 [[97] [98]] 0 false}"},
		{AddAuthority{4, authority("c"), false}, chat.Conflict, "{4 3 [[97] [98]] 0 false}"},
		{AdvanceTrust{4}, chat.OK, "{5 3 [[97] [98]] 1 false}"},
		{AdvanceTrust{5}, chat.OK, "{6 3 [[98]] 0 false}"},
	} {
		before := l.read()
		res := l.apply(s.cmd)
		m, told := ask(l, MapQuery{})
		if got := fmt.Sprint(m.Trust); res.Code != s.code || got != s.want {
			t.Fatalf("%+v: %q and %s, want %q and %s", s.cmd, res.Code, got, s.code, s.want)
		}
		if m.Epoch-before.Epoch != m.Trust.Version-before.Trust.Version || bytes.Contains(told, []byte("key of")) {
			t.Fatalf("%+v: the epoch went from %d to %d, and the map is %q", s.cmd, before.Epoch, m.Epoch, told)
		}
	}
	if _, ok, _ := ReadAuthority(l.s, a.Certificate); ok {
		t.Error("the key of the old authority is still there")
	}
	if got, _, err := ReadAuthority(l.s, b.Certificate); !cmp.Equal(got, b) || err != nil {
		t.Errorf("ReadAuthority = %q, %v", got, err)
	}
}

func TestAudit(t *testing.T) {
	l := level3(t)
	by := func(id string) Record { return Record{ID: id, Actor: "ann", Action: "do"} }
	epoch := l.read().Epoch
	for _, s := range []struct {
		at   int64
		cmd  Audit
		want chat.Code
	}{
		{10, Audit{Record: by("a")}, chat.OK},
		{11, Audit{Record: by("a")}, chat.OK}, // repeated
		{5, Audited(by("b"), SetNodeState{"n9", shard.Leaving}), chat.NotFound},
		{20, Audited(by("c"), SetNodeState{"n1", shard.Leaving}), chat.OK},
		{21, Audited(by("b"), SetNodeState{"n9", shard.Leaving}), chat.NotFound},
		{22, Audited(by("d"), JoinNode{HashToken("guess"), node3("n2")}), chat.BadToken},
		{22, Audited(by("g"), JoinNode{HashToken("secret"), node("n2")}), chat.UnsupportedVer},
		{22, Audited(by("h"), JoinNode{HashToken("secret"), node("n3")}), chat.UnsupportedVer}, // as the one before
		{23, Audit{Record: Record{ID: "e", Action: strings.Repeat("x", textBytesMax+1)}}, chat.Invalid},
	} {
		if res := l.at(s.at, s.cmd); res.Code != s.want {
			t.Errorf("%+v: %+v, want %q", s.cmd.Record, res, s.want)
		}
	}
	want := []Record{
		{N: 1, TimeMS: 10, ID: "a", Actor: "ann", Action: "do"},
		{N: 2, TimeMS: 10, ID: "b", Actor: "ann", Action: "do", Result: chat.NotFound},
		{N: 3, TimeMS: 20, ID: "c", Actor: "ann", Action: "do"},
		{N: 4, TimeMS: 22, ID: "g", Actor: "ann", Action: "do", Result: chat.UnsupportedVer},
	}
	for q, want := range map[AuditQuery][]Record{
		{}: want, {After: 1}: want[1:], {SinceMS: 10}: want[2:], {After: 4}: nil, {After: 2, NewestFirst: true}: {want[3], want[2]},
	} {
		if got, _ := ask(l, q); !cmp.Equal(got, want) {
			t.Errorf("%+v (-want +got):\n%s", q, cmp.Diff(want, got))
		}
	}
	if m := l.read(); m.Epoch != epoch+1 || m.Nodes[0].State != shard.Leaving {
		t.Errorf("the map went from epoch %d to %+v, want one change", epoch, m)
	}
	for _, inner := range []fsm.Command{Audit{Record: by("x")}, boot(), fsm.RaiseLevel{To: 3}} {
		if err := CheckCommand(3, fsm.Encode(nil, Audited(by("y"), inner))); err == nil {
			t.Errorf("an audited %T may reach the log", inner)
		}
	}

	if err := set(l.s, recordKey(RecordsMax), fsm.Write(nil, Record{N: RecordsMax})); err != nil {
		t.Fatal(err)
	}
	l.at(30, Audit{Record: by("f")})
	if got, _ := ask(l, AuditQuery{}); got[0].N != 2 {
		t.Errorf("the oldest record is %d, want 2", got[0].N)
	}
}

// TestGoldenRowsOfLevel3 has the rows of trust, audit and tokens.
func TestGoldenRowsOfLevel3(t *testing.T) {
	l := level3(t)
	l.apply(AddAuthority{0, authority("a"), false})
	l.apply(Audited(Record{ID: "i", Actor: "a", Action: "x"}, CreateToken{HashToken("once"), TokenLifeMinMS, "n2"}))
	l.apply(JoinNode{HashToken("once"), node3("n2")})
	var got []string
	for row := range strings.Lines(dump(t, l.s)) {
		if kind := row[:4]; kind == "036b" || kind == "036c" || kind == "0374" {
			got = append(got, strings.Fields(row)...)
		}
	}
	want := strings.Fields(`
036b 080110011a0d0a016112086b6579206f6620612801be0d6a97
036c0000000000000001 080110011a0169220161420178749af479
0374373234653365626139656261 0a0c37323465336562613965626110e1d4031a026e3222026e322a20abfa894132ff9606c8a28aed4a4f97e725f8ba60f041a7e4f9175ba055c5918f5b0dcc4e
`)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

func TestFutureTimesAfterAWrongClock(t *testing.T) {
	const wrongMS = 100 * TokenLifeMaxMS
	l := level3(t)
	if err := fsm.WriteLevel(l.s, 0, fsm.Level5); err != nil {
		t.Fatal(err)
	}
	l.m.Reset()
	l.at(wrongMS, Audited(Record{ID: "a", Actor: "ann", Action: "do"}, CreateToken{Token: HashToken("once"), LifeMS: TokenLifeMinMS}))
	l.at(10, Audit{Record: Record{ID: "b", Actor: "ann", Action: "do"}})
	if got, _ := ask(l, AuditQuery{}); len(got) != 2 || got[1].TimeMS != 10 {
		t.Errorf("the audit log is %+v, want the second record at the time 10", got)
	}
	if res := l.at(11, JoinNode{HashToken("once"), node3("n2")}); res.Code != chat.Forbidden {
		t.Errorf("joining with a token from the future: %+v, want it expired", res)
	}
}
