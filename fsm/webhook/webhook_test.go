package webhook_test

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/shard"
)

var settings = webhook.Settings{URL: "u", Types: 4, Lanes: 2, MaxBatch: 3}

func create(id uint64) webhook.Put {
	return webhook.Put{Name: "a", Settings: settings, ID: id, Secret: "first", Offsets: make([]changes.Offset, shard.Slots)}
}

func start(t *testing.T) *fsmtest.Log {
	t.Helper()
	l := &fsmtest.Log{Machine: fsm.New(1, webhook.New()), Store: fsmtest.NewStore()}
	l.Must(t, fsmtest.Epoch, fsm.RaiseLevel{To: fsm.Level4})
	l.Must(t, fsmtest.Epoch, create(7))
	return l
}

func stored(t *testing.T, l *fsmtest.Log) webhook.Webhook {
	t.Helper()
	all, err := webhook.All(l.Store, 1)
	if err != nil || len(all) != 1 {
		t.Fatalf("%d webhooks: %v", len(all), err)
	}
	return all[0]
}

func save(id, revision uint64, offset changes.Offset) webhook.Save {
	return webhook.Save{
		Name: "a", ID: id, Revision: revision, Delivered: []changes.Position{{Slot: 5, Offset: offset}}, Failures: []webhook.Failure{{Lane: 1, Error: "e"}},
	}
}

func TestRules(t *testing.T) {
	rotate := webhook.Rotate{Name: "a", Secret: "second", OverlapMS: 1000}
	tests := []struct {
		name string
		cmds []fsm.Command
		code chat.Code // of the last command
		want func(w webhook.Webhook) bool
	}{
		{
			"offsets only rise", []fsm.Command{save(7, 1, 9), save(7, 1, 4)}, chat.OK,
			func(w webhook.Webhook) bool { return w.Offsets[5] == 9 && len(w.Failures) == 1 },
		},
		{
			"a change keeps the secret and the offsets", []fsm.Command{save(7, 1, 9), webhook.Put{Name: "a", Settings: settings, ID: 8, Secret: "other"}}, chat.OK,
			func(w webhook.Webhook) bool { return w.Secret == "first" && w.Offsets[5] == 9 && len(w.Failures) == 0 },
		},
		{
			"an old revision saves offsets but no failures", []fsm.Command{webhook.Resume{Name: "a"}, save(7, 1, 9)}, chat.OK,
			func(w webhook.Webhook) bool { return w.Offsets[5] == 9 && len(w.Failures) == 0 },
		},
		{
			"a deleted webhook cannot advance its successor", []fsm.Command{webhook.Delete{Name: "a"}, create(8), save(7, 1, 9)}, chat.NotFound,
			func(w webhook.Webhook) bool { return w.Offsets[5] == 0 },
		},
		{
			"a retried rotation keeps the previous secret", []fsm.Command{rotate, rotate}, chat.OK,
			func(w webhook.Webhook) bool {
				return w.Secret == "second" && w.OldSecret == "first" && w.OldSecretEndMS == fsmtest.Epoch+1000
			},
		},
		{"a new webhook needs offsets", []fsm.Command{webhook.Put{Name: "b", Settings: settings, Secret: "s"}}, chat.Invalid, nil},
		{"a webhook needs a lane", []fsm.Command{webhook.Put{Name: "a", Settings: webhook.Settings{URL: "u"}}}, chat.Invalid, nil},
		{"an unknown webhook", []fsm.Command{webhook.Resume{Name: strings.Repeat("b", 300)}}, chat.NotFound, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			l := start(t)
			results, err := l.Apply(fsmtest.Epoch, tt.cmds...)
			if err != nil || results[len(results)-1].Code != tt.code {
				t.Fatalf("results %+v, %v; want the code %q", results, err, tt.code)
			}
			if w := stored(t, l); tt.want != nil && !tt.want(w) {
				w.Offsets = w.Offsets[:6]
				t.Errorf("the webhook is %+v", w)
			}
		})
	}
}

func TestListHasNoSecrets(t *testing.T) {
	l := start(t)
	l.Must(t, fsmtest.Epoch, webhook.Rotate{Name: "a", Secret: "second", OverlapMS: 1})
	l.Must(t, fsmtest.Epoch, save(7, 2, 9))
	b, err := webhook.Answer(nil, l.Store, 1)
	if err != nil || bytes.Contains(b, []byte("first")) || bytes.Contains(b, []byte("second")) {
		t.Fatalf("the response has a secret, or failed: %v", err)
	}
	if all, err := (webhook.ListQuery{}).Decode(b); err != nil || len(all) != 1 || all[0].Settings != settings || len(all[0].Failures) != 1 {
		t.Errorf("decoded %d webhooks: %v", len(all), err)
	}
}

func TestRewind(t *testing.T) {
	l := start(t)
	l.Must(t, fsmtest.Epoch, save(7, 1, 9))
	if err := webhook.Rewind(l.Store, 1, func(shard.Slot) (changes.Offset, error) { return 6, nil }); err != nil {
		t.Fatal(err)
	}
	if w := stored(t, l); w.Offsets[5] != 6 || w.Offsets[4] != 0 {
		t.Errorf("the offsets are %v", w.Offsets[:6])
	}
}

func TestGoldenCommands(t *testing.T) {
	for want, c := range map[string]fsm.Command{
		"e217130a016112090a01751004180220031807220173": webhook.Put{Name: "a", Settings: settings, ID: 7, Secret: "s"},
		"ea17030a0161":           webhook.Delete{Name: "a"},
		"f217080a01611201731805": webhook.Rotate{Name: "a", Secret: "s", OverlapMS: 5},
		"fa1788200a01611282208020" + strings.Repeat("00", shard.Slots): webhook.Resume{Name: "a", SkipTo: make([]changes.Offset, shard.Slots)},
		"8218140a0161100718012204080510092a050801220165":               save(7, 1, 9),
	} {
		b := fsm.Encode(nil, c)
		if got := hex.EncodeToString(b); got != want {
			t.Errorf("%T is encoded as %.80s, want %.80s", c, got, want)
		}
		if fsm.CheckCommand(fsm.Level4, b, webhook.Check) != nil || fsm.CheckCommand(fsm.Level3, b, webhook.Check) == nil {
			t.Errorf("%T must be valid from feature level 4", c)
		}
	}
}

func TestGoldenCommandsWithSigner(t *testing.T) {
	for want, c := range map[string]fsm.Command{
		"9234100a01611007180122017a2a016f320167":             webhook.Reseal{Name: "a", ID: 7, Revision: 1, Secret: "z", OldSecret: "o", Signer: "g"},
		"9a34160a016112090a01751004180220031807220173320167": webhook.Put{Name: "a", Settings: settings, ID: 7, Secret: "s", Signer: "g"},
		"a234060a01611a0167":                                 webhook.Resume{Name: "a", Signer: "g"},
	} {
		b := fsm.Encode(nil, c)
		if got := hex.EncodeToString(b); got != want {
			t.Errorf("%T is encoded as %s, want %s", c, got, want)
		}
		if fsm.CheckCommand(fsm.Level10, b, webhook.Check) != nil || fsm.CheckCommand(fsm.Level9, b, webhook.Check) == nil {
			t.Errorf("%T must be valid from feature level 10", c)
		}
	}
}
