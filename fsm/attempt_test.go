package fsm_test

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

const startMS = 1_800_000_000_000

func newAttemptLog(t *testing.T) *fsmtest.Log {
	t.Helper()
	l := &fsmtest.Log{Machine: fsm.New(1, user.New()), Store: fsmtest.NewStore()}
	l.Must(t, startMS, fsm.RaiseLevel{To: fsm.Level5})
	return l
}

func setting(value string) []byte {
	return fsm.Encode(nil, user.SetSetting{User: "ann", Name: "theme", Value: []byte(value)})
}

// verdictOf applies an attempt. A command that was rejected counts as applied.
func verdictOf(t *testing.T, l *fsmtest.Log, nowMS int64, c fsm.Attempt) fsm.Verdict {
	t.Helper()
	res, err := l.Apply(nowMS, c)
	if err != nil {
		t.Fatal(err)
	}
	if res[0].Refused() {
		return fsm.Applied
	}
	outcome, err := fsm.Read[fsm.Outcome](res[0].Data)
	if err != nil || outcome.TimeMS != nowMS {
		t.Fatalf("the outcome is %+v, %v", outcome, err)
	}
	return outcome.Verdict
}

// requestRows returns the keys and values of the remembered requests.
func requestRows(t *testing.T, r fsm.Reader) (keys, vals [][]byte) {
	t.Helper()
	err := r.Scan(fsm.AppendPrefix(nil, 1, fsm.AreaRequest), fsm.AppendPrefix(nil, 1, fsm.AreaRequest+1), false, func(k, v []byte) (bool, error) {
		keys, vals = append(keys, bytes.Clone(k)), append(vals, bytes.Clone(v))
		return true, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return keys, vals
}

func forget(t *testing.T, l *fsmtest.Log, proposerMS, entryMS int64) {
	t.Helper()
	for from := fsm.Bucket(0); ; {
		c, next, err := fsm.ExpiredRequests(l.Store, 1, from, proposerMS, proposerMS)
		if err != nil {
			t.Fatal(err)
		}
		l.Must(t, entryMS, c)
		if from = next; from == 0 {
			return
		}
	}
}

func TestAttemptsEqualModel(t *testing.T) {
	seen := map[fsm.Verdict]int{}
	for seed := range uint64(20) {
		rnd, l, follower := rand.New(rand.NewPCG(seed, 0)), newAttemptLog(t), newAttemptLog(t)
		pick := func(from ...int64) int64 { return from[rnd.IntN(len(from))] }
		var model fsmtest.Attempts
		nowMS, stored := int64(startMS), ""
		for i := range 300 {
			nowMS += pick(0, 1, 100, 250, 251, 1000, 1000, 30_000, fsm.RememberMS/4)
			value, rejected := fmt.Sprint("value ", i), rnd.IntN(5) == 0
			c := fsm.Attempt{
				Command: setting(value), ID: fsm.Digest{2: byte(rnd.IntN(25))}, Subjects: []fsm.Digest{{3: byte(1 + rnd.IntN(3))}, {3: byte(1 + rnd.IntN(3))}},
				ArrivedMS: nowMS - pick(-251, -250, 0, 0, 0, 251, 2000, fsm.AttemptLifeMS, fsm.AttemptLifeMS+1), Origin: rnd.Uint64N(2), Number: rnd.Uint64N(4),
			}
			if rejected {
				c.Command = fsm.Encode(nil, user.ChangeAccount{User: "ann", Was: "wrong"})
			}
			got, want := verdictOf(t, l, nowMS, c), model.Apply(nowMS, c, rejected)
			seen[got]++
			if got == fsm.Applied && !rejected {
				stored = value
			}
			request, _ := user.SettingsQuery{User: "ann"}.Request()
			answer, _ := user.Answer(nil, l.Store, 1, request)
			if settings, _ := (user.SettingsQuery{}).Decode(answer); got != want || string(settings["theme"]) != stored {
				t.Fatalf("seed %d, step %d: verdict %d and value %q, want %d and %q", seed, i, got, settings["theme"], want, stored)
			}
			if err := follower.Machine.Replay(follower.Store, l.Index, follower.Payload(nowMS, c)); err != nil {
				t.Fatal(err)
			}
		}
		a, _ := fsm.Fingerprint(l.Store, 1)
		b, _ := fsm.Fingerprint(follower.Store, 1)
		if err := fsm.VerifyRequests(l.Store, 1); err != nil || a != b {
			t.Fatalf("seed %d: VerifyRequests = %v, and the replicas are equal = %v", seed, err, a == b)
		}
	}
	if len(seen) != 6 {
		t.Errorf("only these verdicts occurred: %v", seen)
	}
}

func TestRequestsAreForgotten(t *testing.T) {
	const yearMS = 365 * 24 * 3600_000
	l := newAttemptLog(t)
	for i := range 1500 { // more rows than one command covers
		cmd := fsm.Encode(nil, user.SetProfile{User: chat.UserID(fmt.Sprint("user", i)), Profile: []byte("secret")})
		verdictOf(t, l, startMS, fsm.Attempt{Command: cmd, ID: fsm.Digest{1, byte(i), byte(i >> 8)}, ArrivedMS: startMS})
	}
	keys, vals := requestRows(t, l.Store)
	if bytes.Contains(bytes.Join(append(keys, vals...), nil), []byte("secret")) {
		t.Error("a remembered request holds content")
	}
	forget(t, l, startMS+2*yearMS, startMS+fsm.RememberMS)
	if after, _ := requestRows(t, l.Store); len(after) != len(keys) {
		t.Errorf("a proposer with a wrong clock left %d of %d rows", len(after), len(keys))
	}
	verdictOf(t, l, startMS+2*yearMS, fsm.Attempt{Command: setting("x"), Subjects: []fsm.Digest{{1}}, ArrivedMS: startMS + 2*yearMS})
	forget(t, l, startMS+fsm.RememberMS+1, startMS+fsm.RememberMS+1)
	if after, _ := requestRows(t, l.Store); len(after) != 0 {
		t.Errorf("%d rows from the past or the future remain", len(after))
	}
}

func TestFullBucketStillRejectsLateRequests(t *testing.T) {
	l := newAttemptLog(t)
	for i := range 100 { // all in one bucket
		verdictOf(t, l, startMS+1000, fsm.Attempt{Command: setting("new"), Subjects: []fsm.Digest{{2: byte(i + 1)}}, ArrivedMS: startMS + 1000})
	}
	if _, vals := requestRows(t, l.Store); len(vals) != 1 || len(vals[0]) > 2048 {
		t.Errorf("%d rows, of which the first has %d bytes", len(vals), len(vals[0]))
	}
	c := fsm.Attempt{Command: setting("old"), Subjects: []fsm.Digest{{2: 1}}, ArrivedMS: startMS}
	if got := verdictOf(t, l, startMS+2000, c); got != fsm.Overtaken {
		t.Errorf("the late request for an evicted subject got verdict %d", got)
	}
	c.ArrivedMS = startMS + 2000
	if got := verdictOf(t, l, startMS+2000, c); got != fsm.Applied {
		t.Errorf("a new request got verdict %d", got)
	}
}

func TestRequestRows(t *testing.T) {
	const golden = "b20e450a12fa120f0a03616e6e12057468656d651a0178121000010000000000000000000000000000" +
		"1a120a10000102000000000000000000000000002080a0f1c2b13428073009"
	const goldenRow = "0a1b0a100001000000000000000000000000000010021880a0f1c2b134" +
		"0a1f0a100001020000000000000000000000000010011880a0f1c2b134200728090ad1fa64"
	l := newAttemptLog(t)
	c := fsm.Attempt{Command: setting("x"), ID: fsm.Digest{0, 1}, Subjects: []fsm.Digest{{0, 1, 2}}, ArrivedMS: startMS, Origin: 7, Number: 9}
	verdictOf(t, l, startMS, c)
	keys, vals := requestRows(t, l.Store)
	for name, got := range map[string][2]string{
		"Attempt":        {hex.EncodeToString(fsm.Encode(nil, c)), golden},
		"ForgetRequests": {hex.EncodeToString(fsm.Encode(nil, fsm.ForgetRequests{Buckets: []fsm.Bucket{0, 300}})), "ba0e070a000a0308ac02"},
		"key":            {hex.EncodeToString(keys[0]), "00000001170b400001"},
		"row":            {hex.EncodeToString(vals[0]), goldenRow},
	} {
		if got[0] != got[1] {
			t.Errorf("%s is encoded as %s, want %s", name, got[0], got[1])
		}
	}
	if slot, moves, err := fsm.SlotOfRow(keys[0][fsm.GroupBytes:]); err != nil || !moves || slot != shard.SlotOf("ann") {
		t.Errorf("SlotOfRow = %d, %v, %v, want the user's slot", slot, moves, err)
	}
	misplaced := append(bytes.Clone(keys[0][:len(keys[0])-1]), 2)
	_ = l.Store.Set(misplaced, fsm.AppendChecksum(misplaced, vals[0][:len(vals[0])-fsm.SumBytes]))
	if err := fsm.VerifyRequests(l.Store, 1); chat.CodeOf(err) != chat.Corrupt {
		t.Errorf("VerifyRequests of a misplaced row = %v", err)
	}
}

func TestCheckAttempt(t *testing.T) {
	wrap := func(cmd []byte) []byte { return fsm.Encode(nil, fsm.Attempt{Command: cmd}) }
	for name, tt := range map[string]struct {
		level fsm.Level
		cmd   []byte
		want  chat.Code
	}{
		"valid":             {fsm.Level5, wrap(setting("x")), chat.OK},
		"at level 4":        {fsm.Level4, wrap(setting("x")), chat.Busy},
		"empty":             {fsm.Level5, wrap(nil), chat.Invalid},
		"nested":            {fsm.Level5, wrap(wrap(setting("x"))), chat.Invalid},
		"malformed command": {fsm.Level5, wrap(fsmtest.Wrap(fsm.TagSetSetting, []byte{0xff})), chat.Invalid},
		"unknown command":   {fsm.Level5, wrap(fsmtest.Wrap(98, nil)), chat.UnknownType},
	} {
		if got := chat.CodeOf(fsm.CheckCommand(tt.level, tt.cmd, user.Check)); got != tt.want {
			t.Errorf("%s: CheckCommand = %q, want %q", name, got, tt.want)
		}
	}
}
