package convlist_test

import (
	"context"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// fixedResponse is a cluster whose Raft group either has nothing for the user or does not respond.
type fixedResponse struct {
	*sessiontest.Cluster
	responds bool
}

func (c fixedResponse) ReadEach(_ context.Context, parts []router.GroupRead, _ time.Duration) error {
	for i := range parts {
		parts[i].Answered = c.responds
	}
	return nil
}

// A client synchronizes its list through every state of the sync token, each time with the token of the previous response. Release 0.8.0
// produced the expected tokens.
func TestIssuedSyncTokensGoldenBytes(t *testing.T) {
	t.Parallel()
	c, token := sessiontest.New(t), ""
	empty, silent := fixedResponse{c, true}, fixedResponse{c, false}
	expect := func(when string, b convlist.Backend, req wire.FeedRequest, wantRows int, want string) {
		t.Helper()
		req.Token = token
		f, err := readFeed(t.Context(), b, "bob", &req)
		if err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		if f.Token != want || len(f.Rows) != wantRows {
			t.Errorf("%s: got %d rows and the token %q, want %d and %q", when, len(f.Rows), f.Token, wantRows, want)
		}
		token = f.Token
	}
	plain, last := wire.FeedRequest{}, wire.FeedRequest{Last: true}
	filtered := wire.FeedRequest{Last: true, Filter: &wire.FeedFilter{Kind: chat.Group}}
	block := conv.SetMark{Conv: chat.DirectID("ann", "bob"), User: "bob", Device: "d", Mask: rows.Blocks, Flags: rows.Blocks}

	c.Do(t, fsm.RaiseLevel{To: fsm.Level8})
	expect("without a response", silent, plain, 0, "AZ-G0IE")
	expect("without conversations", empty, plain, 0, "AZ-G0IEAAQ")
	c.Room(t, "a", "bob")
	c.Say(t, "a", 1, "hello")
	expect("with a conversation", c, plain, 1, "AZ-G0IEAAQED")
	expect("with last messages", c, last, 1, "AZ-G0IEAAwED")
	expect("without a change", c, last, 0, "AZ-G0IEAAwED")
	c.Must(t, block)
	expect("after a block", c, last, 2, "AZ-G0IEAroCt6tfB18hJAQQ")
	expect("while the blocks cannot be read", silent, last, 0, "AZ-G0IEAAgEE")
	expect("when they can be read again", c, last, 2, "AZ-G0IEAroCt6tfB18hJAQQ")
	expect("without last messages again", c, plain, 0, "AZ-G0IEAAQEE")
	expect("with encrypted conversations", c, wire.FeedRequest{Sealed: true}, 2, "ARgo_N0BBA")
	expect("with a filter", c, wire.FeedRequest{Filter: filtered.Filter}, 1, "ASd9pvgBBA")
	expect("while the filtered rows cannot be resent", silent, filtered, 0, "ASd9pvgAAgEE")
	expect("when they are resent", c, filtered, 1, "ASd9pvgAroCt6tfB18hJAQQ")
}
