package authz

import (
	"math"
	"slices"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// frames has the rule of each type of WebSocket request. [CheckRequest] adds the rules that depend on a request's fields.
var frames = [math.MaxUint8 + 1]Rule{
	wire.Hello: {signedIn, Allowed},
	wire.Ping:  {signedIn, Allowed},

	wire.Create:  {create, Writes},
	wire.Alter:   {manage, Writes},
	wire.Delete:  {manage, Writes},
	wire.Members: {manage, Writes},
	wire.Invite:  {manage, Denied},
	wire.Accept:  {manage, Allowed},
	wire.Pin:     {manage, Writes},
	wire.Unpin:   {manage, Writes},

	wire.Send:        {send, Writes},
	wire.Edit:        {send, Writes},
	wire.Erase:       {send, Writes},
	wire.React:       {send, Writes},
	wire.DropPreview: {send, Writes},
	wire.ClosePoll:   {send, Writes},
	wire.Key:         {send, Writes},
	wire.Draft:       {send, Allowed},
	wire.Preview:     {send, Allowed}, // the server fetches the page without credentials

	wire.Subscribe:     {read, Filtered}, // checked after each read, because the subscription outlasts the request
	wire.Unsubscribe:   {read, Allowed},
	wire.History:       {read, Reads},
	wire.Info:          {read, Reads},
	wire.Proof:         {read, Reads},
	wire.Reactions:     {read, Reads},
	wire.Thread:        {read, Reads},
	wire.Search:        {read, Reads},
	wire.Watch:         {read, Reads},
	wire.Typing:        {read, Reads},
	wire.Follow:        {read, Reads},
	wire.Unfollow:      {read, Reads},
	wire.MarkThread:    {read, Reads},
	wire.MarkReactions: {read, Reads},
	wire.MarkSeen:      {read, Reads},
	wire.Set:           {read, Writes},
	wire.FeedType:      {read, Filtered},
	wire.Keys:          {read, Filtered},
	wire.MarkType:      {read, Allowed},
	wire.Drafts:        {read, Allowed},
	wire.PresenceType:  {read, Allowed},
}

// Frame returns the rule of a type of WebSocket request.
func Frame(t wire.Type) Rule {
	if !t.IsRequest() {
		return Rule{signedIn, Allowed} // the handler explains that the type is unknown
	}
	return frames[t]
}

// The rules of requests that share their route with others.
var (
	UploadStatus = Rule{send, Reads}      // a HEAD request with the header Tus-Resumable
	CopyFile     = Rule{read, Reads}      // applies to the source, which a send-only API key could otherwise read by copying it
	OwnWebhook   = Rule{profile, Allowed} // unlike a push subscription, a webhook can receive every entry
)

// CheckRequest returns an error if the fields of a request ask for more than the rule of its type has checked.
func CheckRequest(who *auth.Principal, req wire.Request) error {
	if action := notForGuests(who, req); action != "" {
		return guestError(who, action)
	}
	switch req := req.(type) {
	case *wire.CreateRequest:
		if req.Kind == chat.Direct {
			return require(who, auth.Direct)
		}
		return require(who, auth.Manage)
	case *wire.SendRequest:
		if req.Forwards() { // otherwise a send-only API key could read messages by forwarding them
			return require(who, auth.Read)
		}
	case *wire.KeyRequest:
		if len(req.Changes) > 0 {
			return require(who, auth.Manage)
		}
	}
	return nil
}

// notForGuests returns the action in a request that the caller cannot perform because they are a guest, or "". It applies whatever role a
// guest has in the conversation.
func notForGuests(who *auth.Principal, req wire.Request) string {
	if !who.Guest {
		return ""
	}
	var changes []chat.Change
	switch req := req.(type) {
	case *wire.CreateRequest:
		if req.Kind != chat.Direct {
			return "create groups or channels"
		}
	case *wire.AcceptRequest:
		if req.Listed {
			return "join public channels"
		}
	case *wire.AlterRequest:
		if req.Listed != nil && *req.Listed || req.Fields&chat.AlterOpen != 0 && req.Settings.Open {
			return "make a channel public"
		}
		if req.ShareHistory || req.Policy == chat.AllHistory || req.Fields&chat.AlterRetention != 0 {
			return "share a conversation's history or change its retention"
		}
	case *wire.DeleteRequest:
		if chat.DirectPeer(req.Conv, who.User) == "" {
			return "delete groups or channels"
		}
	case *wire.MembersRequest:
		changes = req.Changes
	case *wire.KeyRequest:
		changes = req.Changes
	}
	if slices.ContainsFunc(changes, func(c chat.Change) bool { return c.Role != chat.NoRole }) {
		return "add members or change their roles"
	}
	return ""
}
