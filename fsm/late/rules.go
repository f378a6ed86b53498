package late

import (
	"fmt"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
)

// The kinds of commands that need no protection.
var (
	adds      = rule{safe: "it only adds something, and recognizes its retries by an ID"}
	versioned = rule{safe: "it has no effect unless the version, step or position that it names is current"}
	advances  = rule{safe: "it only moves a position forward, or records work that is safe to repeat"}
	final     = rule{safe: "no later command can reverse it"}
	local     = rule{safe: "the leader proposes it to its own Raft log, or the router creates it"}
)

// rules classifies every command. When you add one, ask what happens if a copy is applied a minute late, after every other command that
// writes the same rows. Commands that write the same state must name the same subject. A subject names no personal data other
// than the user whom it is about, because its hash outlives the deletion of that user and would confirm a guess.
var rules = map[fsm.Tag]rule{
	fsm.TagWithRights:       wraps(func(c conv.WithRights) []byte { return c.Command }),
	fsm.TagWithRightsLevel5: wraps(func(c conv.WithRights) []byte { return c.Command }),
	fsm.TagWithRightsLevel6: wraps(func(c conv.WithRights) []byte { return c.Command }),
	fsm.TagCapitals:         wraps(func(c conv.Capitalized) []byte { return c.Command }),
	fsm.TagCapitalsLevel4:   wraps(func(c conv.Capitalized) []byte { return c.Command }),
	fsm.TagCapitalsLevel5:   wraps(func(c conv.Capitalized) []byte { return c.Command }),
	fsm.TagCapitalsLevel6:   wraps(func(c conv.Capitalized) []byte { return c.Command }),
	fsm.TagAudit:            wraps(func(c meta.Audit) []byte { return c.Command }),

	// Conversations.
	fsm.TagAlter:                overwritesAll[conv.Alter](byCommand, "settings"),
	fsm.TagAlterWithPermissions: overwritesAll[conv.AlterWithPermissions](byCommand, "settings"),
	fsm.TagAlterLevel5:          overwritesAll[conv.AlterWithPermissions](byCommand, "settings"),
	fsm.TagAlterLevel6:          overwritesAll[conv.AlterWithPermissions](byCommand, "settings"),
	fsm.TagSetPicture:           overwritesAll[conv.SetPicture](byCommand, "settings"),
	fsm.TagSetDefault:           overwritesAll[conv.SetDefault](byKey, "default"),
	fsm.TagChangeMembers:        overwrites(byCommand, changedMembers),
	fsm.TagSyncMembers:          overwrites(byCommand, func(c conv.SyncMembers) []string { return members(c.Users...) }),
	fsm.TagAccept:               overwrites(byCommand, func(c conv.Accept) []string { return members(c.User) }),
	fsm.TagJoin:                 overwrites(byCommand, func(c conv.Join) []string { return members(c.User) }),
	fsm.TagRestrict:             overwrites(byCommand, func(c conv.Restrict) []string { return members(c.User) }),
	fsm.TagPin:                  overwrites(byCommand, func(c conv.Pin) []string { return subject("pin", c.Target) }),
	fsm.TagAct:                  decided(act),
	fsm.TagReact:                overwrites(byCommand, func(c conv.React) []string { return subject("reaction", c.Target, c.Sender) }),
	fsm.TagRevise:               decided(func(c conv.Revise) (plan, bool) { return act(c.Act) }),
	fsm.TagEditLevel4:           overwrites(byCommand, func(c conv.Edit) []string { return subject("text", c.Target) }),
	fsm.TagSetPreview:           decided(setPreview),
	fsm.TagKey:                  decided(newKey),
	fsm.TagSetMark:              overwrites(byKey, func(c conv.SetMark) []string { return subject("mark", c.User) }),
	fsm.TagSetNotify:            overwrites(byKey, func(c conv.SetNotify) []string { return subject("mark", c.User) }),
	fsm.TagFollow:               overwrites(byKey, func(c conv.Follow) []string { return subject("threads", c.User) }),
	fsm.TagRetire:               overwritesAll[conv.Retire](byRouter),
	fsm.TagResolveCase:          overwritesAll[conv.ResolveCase](byRouter),

	fsm.TagAppend: adds, fsm.TagPost: adds, fsm.TagCompose: adds, fsm.TagAppendLevel4: adds, fsm.TagPostWebhook: adds, fsm.TagReject: adds,
	fsm.TagCreate: adds, fsm.TagCreatePrivate: adds, fsm.TagCreateWithPermissions: adds, fsm.TagCreateLevel5: adds, fsm.TagCreateLevel6: adds,
	fsm.TagReport: adds, fsm.TagEraseAll: adds, fsm.TagTakeOverWebhook: adds,
	fsm.TagInvite: adds, fsm.TagCreateWebhook: adds, // a revoked invitation or webhook keeps its row
	fsm.TagVacate: versioned, fsm.TagImport: versioned, fsm.TagImportLevel5: versioned, fsm.TagEraseBatch: versioned, fsm.TagReplacePreview: versioned,
	fsm.TagIndexSenders: versioned, fsm.TagBackfillAuthors: local,
	fsm.TagMarks: advances, fsm.TagMarkThread: advances, fsm.TagProbe: advances,
	fsm.TagDelete: final, fsm.TagEraseUser: final, fsm.TagDropRestriction: final, fsm.TagRevokeWebhook: final,
	fsm.TagTrim: local, fsm.TagReclaim: local, fsm.TagMoveFile: local, fsm.TagForgetObject: local, fsm.TagBackfill: local,

	// Custom emoji.
	fsm.TagSetEmoji: overwrites(byKey, func(c user.SetEmoji) []string { return subject("emoji", c.Name) }),

	// Accounts.
	fsm.TagChangeAccount:    decided(changeAccount),
	fsm.TagSetActive:        overwritesAll[user.SetActive](byCommand, "account"),
	fsm.TagSetDisabled:      overwritesAll[user.SetDisabled](byKey, "account"),
	fsm.TagSetProfile:       overwritesAll[user.SetProfile](byKey, "profile"),
	fsm.TagSetUserPicture:   decided(setPicture),
	fsm.TagSetProfileData:   overwritesAll[user.SetProfileData](byKey, "profile data"),
	fsm.TagSetIdentity:      overwritesAll[user.SetIdentity](byRouter, "identity"),
	fsm.TagSetAvailability:  overwrites(byKey, func(c user.SetAvailability) []string { return subject("availability", c.Name) }),
	fsm.TagSetEmailNotices:  overwritesAll[user.SetEmailNotices](byKey, "email notices"),
	fsm.TagSetSetting:       overwrites(byKey, func(c user.SetSetting) []string { return subject("setting", c.Name) }),
	fsm.TagSetContact:       overwritesAll[user.SetContact](byKey, "contacts"),
	fsm.TagSetTarget:        decided(setTarget),
	fsm.TagOpenSession:      overwrites(byRouter, func(c user.OpenSession) []string { return subject("session", c.Device) }),
	fsm.TagEndSession:       overwrites(byKey, func(c user.EndSession) []string { return subject("session", c.Device) }),
	fsm.TagRenewSession:     overwritesAll[user.RenewSession](byRouter),         // a late copy would look like a stolen refresh token
	fsm.TagMakeTicket:       overwritesAll[user.MakeTicket](byRouter, "ticket"), // a late copy would restore a used or replaced ticket
	fsm.TagMakeLinkedTicket: overwritesAll[user.MakeLinkedTicket](byRouter),
	fsm.TagSetHandle:        overwritesAll[user.SetHandle](byRouter, "handles"),
	fsm.TagAddAddress:       overwritesAll[user.AddAddress](byRouter, "handles"),
	fsm.TagFollowExport:     overwritesAll[user.FollowExport](byRouter, "export"),
	fsm.TagResetPassword:    overwrites(byRouter, func(c user.ResetPassword) []string { return subject("session", c.Device) }),
	fsm.TagClaimHandle:      overwrites(byRouter, func(c user.ClaimHandle) []string { return subject("claim", c.User) }),
	fsm.TagFreeHandle:       overwrites(byRouter, func(c user.FreeHandle) []string { return subject("claim", c.User) }),
	fsm.TagSetRecord:        overwrites(byRouter, func(c user.SetRecord) []string { return subject("record", c.Record.ID) }),
	fsm.TagChangeGroup:      overwrites(byRouter, func(c user.ChangeGroup) []string { return subject("group", c.ID) }),
	fsm.TagMapGroup:         overwrites(byKey, func(c user.MapGroup) []string { return subject("mapping", c.Group, c.Conv) }),

	fsm.TagRegister: adds, fsm.TagImportAccount: adds, fsm.TagAddAlias: adds,
	fsm.TagSaveDraft: versioned, fsm.TagEndOrder: versioned, fsm.TagEndSync: versioned, fsm.TagEndCheck: versioned,
	fsm.TagSupersedeLink: versioned, fsm.TagEndLinked: versioned, fsm.TagVerifyAddress: versioned, fsm.TagLinksRevoked: versioned,
	fsm.TagTouch: advances, fsm.TagDue: advances, fsm.TagBulkDue: advances, fsm.TagPushed: advances, fsm.TagHookCursor: advances, fsm.TagPushCursor: advances,
	fsm.TagEmailDue: advances, fsm.TagEmailed: advances, fsm.TagEmailCursor: advances,
	fsm.TagQueueEmail: advances, fsm.TagDequeueEmail: final, fsm.TagSaveEmailUsage: local,
	fsm.TagBeginCheck:    advances,
	fsm.TagSaveScheduled: versioned, fsm.TagClaimScheduled: versioned, fsm.TagSettleScheduled: versioned, fsm.TagCancelScheduled: final,
	fsm.TagDeleteUser: final, fsm.TagEraseAccount: final, fsm.TagOnboarded: final,

	// The change stream and cluster webhooks.
	fsm.TagEnableChanges: overwritesAll[changes.SetEnabled](byKey, "changes"),
	fsm.TagPutWebhook:    overwritesAll[webhook.Put](byRouter, "webhook"), // each attempt has a new secret
	fsm.TagDeleteWebhook: overwritesAll[webhook.Delete](byKey, "webhook"),
	fsm.TagRotateWebhook: overwritesAll[webhook.Rotate](byKey, "webhook"),
	fsm.TagResumeWebhook: decided(resumeWebhook),
	fsm.TagSaveWebhook:   versioned,
	fsm.TagTrimChanges:   local,

	// The workspace.
	fsm.TagSetWorkspace: overwritesAll[user.SetWorkspace](byKey, "workspace"),

	// The list index.
	fsm.TagUseListIndex:    overwritesAll[meta.UseListIndex](byRouter, "list index"),
	fsm.TagUpdateListIndex: versioned, fsm.TagTrackLists: local, fsm.TagSettleLists: local, fsm.TagRestLists: local,

	// The cluster.
	fsm.TagJoinNode:     overwrites(byCommand, func(c meta.JoinNode) []string { return subject("node", c.Node.ID) }),
	fsm.TagUpdateNode:   overwrites(byRouter, func(c meta.UpdateNode) []string { return subject("node", c.Node.ID) }),
	fsm.TagSetNodeState: overwrites(byKey, func(c meta.SetNodeState) []string { return subject("node state", c.ID) }),
	fsm.TagSetToken:     overwritesAll[meta.SetToken](byKey, "shared token"),
	fsm.TagCreateToken:  overwrites(byRouter, func(c meta.CreateToken) []string { return subject("token", c.Token.ID()) }),
	fsm.TagRevokeToken:  overwrites(byKey, func(c meta.RevokeToken) []string { return subject("token", c.ID) }),
	fsm.TagBeginMove:    overwritesAll[meta.BeginMove](byRouter, "moves"),
	fsm.TagAbortMove:    decided(abortMove),
	fsm.TagPauseMoves:   overwritesAll[meta.PauseMoves](byKey, "pause"),
	fsm.TagSteerBalance: overwritesAll[meta.SteerBalance](byKey, "balance"),
	fsm.TagReserveGroup: overwrites(byKey, func(c meta.Reserve) []string { return subject("reservation", c.Slot) }),
	fsm.TagReleaseGroup: overwrites(byKey, func(c meta.Release) []string { return subject("reservation", c.Slot) }),

	fsm.TagBootstrap: adds, fsm.TagAddGroups: adds,
	fsm.TagSetReplicas: versioned, fsm.TagAddAuthority: versioned, fsm.TagAdvanceTrust: versioned,
	fsm.TagSwitchMove: versioned, fsm.TagEndMove: versioned,
	fsm.TagBeginSlots: versioned, fsm.TagAdvanceSlots: versioned, fsm.TagImportRows: versioned, fsm.TagActivateSlots: versioned,
	fsm.TagDropRows:   versioned,
	fsm.TagRaiseLevel: advances,
	fsm.TagRemoveNode: final, fsm.TagClaimAdmin: final,
	fsm.TagAttempt: local, fsm.TagForgetRequests: local,
}

func subject(kind string, names ...any) []string { return []string{fmt.Sprintln(kind, names)} }

func members(users ...chat.UserID) (subjects []string) {
	for _, u := range users {
		subjects = append(subjects, subject("member", u)...)
	}
	return subjects
}

func changedMembers(c conv.ChangeMembers) (subjects []string) {
	for _, change := range c.Changes {
		subjects = append(subjects, members(change.User)...)
	}
	return subjects
}

// act protects edits and reactions. The deletion of a message is final.
func act(c conv.Act) (plan, bool) {
	if c.Type == chat.React {
		return plan{subjects: subject("reaction", c.Target, c.Sender)}, true
	}
	return plan{subjects: subject("text", c.Target)}, c.Type == chat.Edit
}

// setPreview protects the removal of a preview, because a later edit can request a new one.
func setPreview(c conv.SetPreview) (plan, bool) {
	return plan{subjects: subject("text", c.Target)}, c.Preview == chat.LinkPreview{}
}

// newKey records the members that a key changes. The command itself is versioned, but a late change of their roles is not.
func newKey(c conv.Key) (plan, bool) {
	return plan{subjects: changedMembers(conv.ChangeMembers{Changes: c.Changes})}, len(c.Changes) > 0
}

// changeAccount leaves the password hashes out of the request's ID, because each attempt hashes the password with a new salt.
func changeAccount(c user.ChangeAccount) (plan, bool) {
	c.Was, c.Password = "", c.Password[:min(len(c.Password), 1)]
	return plan{byKey, []string{"account"}, c}, true
}

// setPicture leaves the profile out of the request's ID, because each attempt derives it from the current profile.
func setPicture(c user.SetPicture) (plan, bool) {
	c.Profile = nil
	return plan{byKey, []string{"profile"}, c}, true
}

// setTarget skips the conditional form of the command, which names the subscription that it deletes.
func setTarget(c user.SetTarget) (plan, bool) {
	return plan{byKey, subject("push", c.Device), c}, len(c.Was) == 0
}

// resumeWebhook leaves the offsets out of the request's ID, because each attempt skips to the current end of the change stream.
func resumeWebhook(c webhook.Resume) (plan, bool) {
	clear(c.SkipTo)
	return plan{byKey, []string{"webhook"}, c}, true
}

// abortMove protects the form of the command that aborts all slot moves, whenever they began.
func abortMove(c meta.AbortMove) (plan, bool) { return plan{byKey, []string{"moves"}, c}, c.ID == 0 }
