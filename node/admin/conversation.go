package admin

import (
	"context"
	"encoding/hex"
	"net/http"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// ConversationReport describes a conversation's location and size. It contains no user content, not even the title.
type ConversationReport struct {
	Conv   chat.ConvID   `json:"conv"`
	Kind   string        `json:"kind"`
	Head   chat.Seq      `json:"head"`
	MsgNo  chat.MsgNo    `json:"msg_no"`
	Time   int64         `json:"time"` // time of the latest entry
	Root   string        `json:"root"`
	Slot   shard.Slot    `json:"slot"`
	Group  shard.GroupID `json:"group"`
	Leader shard.NodeID  `json:"leader"`
}

// ConversationPath is the prefix of the endpoint that returns a [ConversationReport]. The conversation ID follows it.
const ConversationPath = "/v1/admin/conversations"

func (a *admin) conversation(r *http.Request) (any, error) {
	id := chat.ConvID(strings.TrimPrefix(r.URL.Path, ConversationPath+"/"))
	if !chat.ValidConvID(id) {
		return nil, chat.E("conversation", chat.Invalid, "invalid conversation ID: the path must be "+ConversationPath+"/ID", nil)
	}
	m, err := a.known("conversation")
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
	defer cancel()
	first, err := router.Ask(ctx, a.Router, reads.Query{Conv: id, All: true, Mode: reads.After, Limit: 1})
	if err == nil && len(first.Entries) == 0 {
		err = chat.E("conversation", chat.NotFound, "no such conversation", nil)
	}
	if err != nil {
		return nil, err
	}
	proof, err := router.Ask(ctx, a.Router, reads.ProofQuery{Conv: id, All: true})
	if err != nil {
		return nil, err
	}
	last, err := router.Ask(ctx, a.Router, reads.Query{Conv: id, All: true, Mode: reads.Before, Seq: proof.Size + 1, Limit: 1})
	if err != nil {
		return nil, err
	}
	head := last.Entries[len(last.Entries)-1]
	out := ConversationReport{
		Conv: id, Kind: wire.KindName(first.Entries[0].Body.Kind), Head: head.Seq, MsgNo: head.MsgNo, Time: head.TimeMS,
		Root: hex.EncodeToString(proof.Root[:]), Slot: shard.SlotOf(string(id)), Group: m.GroupOfKey(string(id)),
	}
	out.Leader, _ = a.Router.GroupLeader(out.Group)
	return out, nil
}
