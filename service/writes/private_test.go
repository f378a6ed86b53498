package writes_test

import (
	"encoding/base64"
	"slices"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

func TestShuttingDevicesOutTakesAFreshSignIn(t *testing.T) {
	t.Parallel()
	c, _ := loginAnn(t)
	c.Must(t, user.Register{User: "ann", Password: "$hash"})
	c.Must(t, user.OpenSession{User: "ann", Device: "phone", Was: "$hash"})
	known, err := router.Ask(t.Context(), c, user.AccountQuery{User: "ann"})
	if err != nil {
		t.Fatal(err)
	}
	const change, renew, anew = 2, 3, 4
	opened := known.Sessions[0]
	for _, tt := range []struct {
		name       string
		kind, goes byte
		epoch      uint64
		age        time.Duration
		want       chat.Code
	}{
		{"taking out, just signed in", change, 1, opened.Epoch, 9 * time.Minute, chat.OK},
		{"taking out later", change, 1, opened.Epoch, 11 * time.Minute, chat.StaleLogin},
		{"starting anew later", anew, 0, opened.Epoch, 11 * time.Minute, chat.StaleLogin},
		{"by another session", anew, 0, opened.Epoch + 1, 0, chat.StaleLogin},
		{"letting in later", change, 0, opened.Epoch, time.Hour, chat.OK},
		{"renewing later", renew, 1, opened.Epoch, time.Hour, chat.OK},
		{"by a token of another issuer", anew, 0, 0, time.Hour, chat.OK},
	} {
		text := base64.RawURLEncoding.EncodeToString(slices.Concat([]byte{1}, make([]byte, 112), []byte{tt.kind, 0, tt.goes}))
		req := &wire.KeyRequest{Header: wire.Header{Conv: chat.KeyLogID("ann")}, Seen: 2, Text: text}
		who := auth.Principal{User: "ann", Device: "phone", Epoch: tt.epoch}
		if err := new(writes.Privacy).Check(c, &who, req, time.UnixMilli(opened.OpenedMS).Add(tt.age)); chat.CodeOf(err) != tt.want {
			t.Errorf("%s: got %v, want %q", tt.name, err, tt.want)
		}
	}
}

func TestRequiredEncryptionCoversEdits(t *testing.T) {
	t.Parallel()
	c, privacy := twoRooms(t), &writes.Privacy{Allowed: true, Only: true}
	for id, want := range map[chat.ConvID]chat.Code{"d~ann~bob": chat.Forbidden, "d~ann~ann": chat.OK, "a": chat.OK} {
		edit := &wire.EditRequest{Header: wire.Header{Conv: id}, Target: 2, Text: "plaintext"}
		if err := privacy.Check(c, &auth.Principal{User: "ann"}, edit, time.Now()); chat.CodeOf(err) != want {
			t.Errorf("an edit in %s: got %v, want the code %q", id, err, want)
		}
	}
}
