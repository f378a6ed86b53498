package admin

import (
	"context"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/channels"
)

// ChannelsPath is the endpoint that searches the channel directory. The endpoints that change a channel are below it.
const ChannelsPath = "/v1/admin/channels"

// ChannelRequest is the request and response body of the endpoints that change a channel. Each endpoint uses one of the flags.
type ChannelRequest struct {
	Conv    chat.ConvID `json:"conv"`
	Default *bool       `json:"default,omitempty"` // new accounts are added to the channel
	Listed  *bool       `json:"listed,omitempty"`  // the channel is public and in the channel directory
}

func (a *admin) findChannels(r *http.Request) (any, error) {
	limit, err := number(r, "limit", 0)
	if err != nil {
		return nil, err
	}
	params := r.URL.Query()
	only := params.Get("default")
	if only != "" && only != "true" {
		return nil, chat.E("channels", chat.Invalid, "default must be true, or be omitted to list all channels", nil)
	}
	archived := params.Get("archived")
	if archived != "" && archived != "true" && archived != "false" {
		return nil, chat.E("channels", chat.Invalid, "archived must be true or false", nil)
	}
	ctx, cancel := context.WithTimeout(r.Context(), moveTimeout)
	defer cancel()
	return channels.Search(ctx, a.Router, channels.Query{
		Text: params.Get("q"), Page: params.Get("page"), Limit: int(limit), DefaultOnly: only != "", Archived: archived == "true",
	})
}

func (a *admin) setDefaultChannel(r *http.Request) (any, error) {
	var req ChannelRequest
	valid := func() bool { return chat.ValidConvID(req.Conv) && req.Default != nil && req.Listed == nil }
	if err := a.decode(r, &req, bodyShape{example: `{"conv": "ID", "default": true or false}`, valid: valid}); err != nil {
		return nil, err
	}
	return req, channels.SetDefault(r.Context(), a.Router, req.Conv, *req.Default)
}

func (a *admin) setListedChannel(r *http.Request) (any, error) {
	var req ChannelRequest
	valid := func() bool { return chat.ValidConvID(req.Conv) && req.Listed != nil && req.Default == nil }
	if err := a.decode(r, &req, bodyShape{example: `{"conv": "ID", "listed": true or false}`, valid: valid}); err != nil {
		return nil, err
	}
	return req, channels.SetListed(r.Context(), a.Router, callerOf(r).User, req.Conv, *req.Listed)
}
