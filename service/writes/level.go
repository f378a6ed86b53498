package writes

import (
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/wire"
)

// CheckLevel returns an error if a request, or an ID in it, needs a higher feature level than the cluster has. The cluster may
// still contain nodes of an older release, which could not read the resulting command.
func CheckLevel(level fsm.Level, req wire.Request) error {
	if need := rows.PermissionsLevel(permissionsOf(req)); need > max(level, fsm.Level4) {
		return level.Require(need, req.Type().String(), "setting "+chat.PermissionNames(int(need), "or"))
	}
	if invite, ok := req.(*wire.InviteRequest); ok && invite.Guest {
		return level.Require(fsm.Level6, "invite", "inviting guests")
	}
	if members, ok := req.(*wire.MembersRequest); ok && members.Unread {
		return level.Require(fsm.Level9, "members", "setting unread")
	}
	if level < fsm.Level9 && concernsUnreadReactions(req) {
		return level.Require(fsm.Level9, req.Type().String(), "keeping track of unread reactions")
	}
	if level < fsm.Level9 && req.Type() == wire.MarkSeen {
		return level.Require(fsm.Level9, req.Type().String(), "marking a message as seen")
	}
	if level < fsm.Level8 && usesControls(req) {
		return level.Require(fsm.Level8, req.Type().String(), "using buttons and polls")
	}
	if level >= fsm.Level5 {
		return nil
	}
	op := req.Type().String()
	switch options := optionsOf(req); {
	case options.Archiving != 0:
		return level.Require(fsm.Level5, op, "archiving or restoring a channel")
	case options.NeedsLevel5():
		return level.Require(fsm.Level5, op, "changing members_max, or setting it above 10000,")
	}
	if react, ok := req.(*wire.ReactRequest); ok && react.Action != "" {
		return level.Require(fsm.Level5, op, "having several reactions to a message")
	}
	if level >= fsm.Level4 {
		return nil
	}
	if hasLevel4Settings(req) {
		return level.Require(fsm.Level4, op, "setting post, invite, everyone, listed or data, or changing policy,")
	}
	if accept, ok := req.(*wire.AcceptRequest); ok && accept.Listed {
		return level.Require(fsm.Level4, op, "joining a channel without an invitation")
	}
	if field := level4MessageField(req); field != "" {
		return level.Require(fsm.Level4, op, field)
	}
	if level >= fsm.Level3 {
		return nil
	}
	if isOfLevel3(req) {
		return level.Require(fsm.Level3, op, "this request")
	}
	if level >= fsm.Level2 {
		return nil
	}
	if isOfLevel2(req) {
		return level.Require(fsm.Level2, op, "this request")
	}
	if conv := string(req.Head().Conv); conv != "" && !level.ValidConvID(conv) {
		return level.Require(fsm.Level2, op, fmt.Sprintf("conversation ID %.160q", conv))
	}
	for _, c := range rolesGiven(req) {
		if c.User != "" && !level.ValidUserID(string(c.User)) {
			return level.Require(fsm.Level2, op, fmt.Sprintf("user ID %.160q", c.User))
		}
	}
	return nil
}

// NeedLevel3 returns an error below feature level 3. It is the equivalent of [CheckLevel] for operations that have no WebSocket request
// type.
func NeedLevel3(level fsm.Level, op string) error {
	return level.Require(fsm.Level3, op, "this request")
}

func concernsUnreadReactions(req wire.Request) bool {
	history, ok := req.(*wire.HistoryRequest)
	return ok && history.View == wire.ViewReacted || req.Type() == wire.MarkReactions
}

func usesControls(req wire.Request) bool {
	switch req := req.(type) {
	case *wire.SendRequest:
		return req.HasControls()
	case *wire.EditRequest:
		return req.Buttons != nil
	}
	return req.Type() == wire.ClosePoll
}

// CheckPeer rejects a direct conversation of a user with themselves (saved messages) below feature level 3.
func CheckPeer(b Backend, user, to chat.UserID) error {
	if to != user {
		return nil
	}
	return b.Level().Require(fsm.Level3, "send", "sending a message to yourself (saved messages)")
}

// hasLevel4Settings reports whether a request sets permissions or options.
func hasLevel4Settings(req wire.Request) bool {
	return !permissionsOf(req).IsZero() || optionsOf(req) != conv.Options{}
}

// permissionsOf returns the permissions that a request sets.
func permissionsOf(req wire.Request) chat.Permissions {
	switch req := req.(type) {
	case *wire.CreateRequest:
		return req.Permissions
	case *wire.AlterRequest:
		return req.Permissions
	}
	return chat.Permissions{}
}

// level4MessageField describes a field of a send or edit request that requires feature level 4. It returns "" if there is none.
func level4MessageField(req wire.Request) string {
	var data chat.Data
	var more bool
	switch req := req.(type) {
	case *wire.SendRequest:
		data, more = req.Data, req.More
	case *wire.EditRequest:
		data, more = req.Data, req.More
		if req.ContentType != "" {
			return "changing the content type of a message"
		}
	}
	switch {
	case data != "":
		return "custom data"
	case more:
		return "streaming a message"
	}
	return ""
}

func isOfLevel3(req wire.Request) bool {
	if usesFiles(req) || req.Type() == wire.Create && chat.IsPrivate(req.Head().Conv) {
		return true
	}
	switch req := req.(type) {
	case *wire.SendRequest:
		return req.Forwards() || req.Preview != "" || req.ThreadOnly || req.Everyone != ""
	case *wire.SetRequest:
		return req.Notify != nil
	case *wire.HistoryRequest:
		return req.View == wire.ViewTimeline || req.View == wire.ViewAnswers
	}
	types := []wire.Type{wire.Reactions, wire.Preview, wire.DropPreview, wire.Thread, wire.Follow, wire.Unfollow, wire.MarkThread, wire.Key, wire.Keys}
	return slices.Contains(types, req.Type())
}

func isOfLevel2(req wire.Request) bool {
	switch req := req.(type) {
	case *wire.SendRequest:
		return req.Target != 0 || len(req.Mentions) > 0 || len(req.Attachments) > 0
	case *wire.HistoryRequest:
		return req.Target != 0 || req.View == wire.ViewPinned
	}
	types := []wire.Type{wire.Alter, wire.Invite, wire.Accept, wire.Edit, wire.Erase, wire.React, wire.Pin, wire.Unpin, wire.Delete}
	return slices.Contains(types, req.Type())
}

// rolesGiven returns the membership changes that a request may cause. An item's User is "" if the request has no "to" field.
func rolesGiven(req wire.Request) []chat.Change {
	switch req := req.(type) {
	case *wire.SendRequest:
		return []chat.Change{{User: req.To, Role: chat.Writer}}
	case *wire.CreateRequest:
		return append([]chat.Change{{User: req.To, Role: chat.Writer}}, req.Members...)
	case *wire.MembersRequest:
		return req.Changes
	case *wire.KeyRequest:
		return req.Changes
	}
	return nil
}

// withCapitals wraps an encoded command so that the uppercase letters of its client ID are preserved. It returns cmd unchanged
// if there are none, or if the feature level cannot store them.
func withCapitals(b Backend, id chat.ConvID, capitals chat.Capitals, cmd []byte) []byte {
	if capitals == 0 || b.Level() < fsm.LevelOf(fsm.TagCapitals) {
		return cmd
	}
	return fsm.Encode(nil, conv.Capitalized{Conv: id, Capitals: capitals, Command: cmd})
}
