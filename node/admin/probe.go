package admin

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// ProbeRequest asks for a [conv.Probe] of a conversation's group.
type ProbeRequest struct {
	Conv chat.ConvID `json:"conv"`
}

// probe serves it, in binaries that know the level ahead. It goes the way of every
// conversation command.
func (a *admin) probe(r *http.Request) (any, error) {
	var req ProbeRequest
	if err := json.NewDecoder(r.Body).Decode(&req); err != nil || !chat.ValidConvID(req.Conv) {
		return nil, chat.E("probe", chat.Invalid, `the body must be {"conv": "ID"}`, err)
	}
	ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
	defer cancel()
	res, err := a.Router.ProposeWait(ctx, string(req.Conv), fsm.Encode(nil, conv.Probe{Conv: req.Conv}))
	if err != nil {
		return nil, err
	}
	return json.RawMessage(res.Data), res.Err("probe")
}
