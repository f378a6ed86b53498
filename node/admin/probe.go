package admin

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
)

// ProbeRequest is a request to propose a [conv.Probe] to a conversation's Raft group.
type ProbeRequest struct {
	Conv chat.ConvID `json:"conv"`
}

// probe proposes a [conv.Probe] through the normal write path. The endpoint exists only in test builds that support the
// next feature level.
func (a *admin) probe(r *http.Request) (any, error) {
	var req ProbeRequest
	valid := func() bool { return chat.ValidConvID(req.Conv) }
	if err := a.decode(r, &req, bodyShape{example: `{"conv": "ID"}`, valid: valid}); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
	defer cancel()
	res, err := a.Router.ProposeWait(ctx, string(req.Conv), fsm.Encode(nil, conv.Probe{Conv: req.Conv}))
	if err != nil {
		return nil, err
	}
	return json.RawMessage(res.Data), res.Err("probe")
}
