package access

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
)

// otherRoutes lists, by what guards them, the routes that have no row in the access tables. TestRolesOfRoutes covers every admin route.
var otherRoutes = map[string]string{
	"nothing, or a secret in the request": `
		POST email/reset, POST email/link, POST email/invitation, POST login/challenge,
		POST register, POST login, POST ticket, POST refresh, POST invitation, GET frontends, GET openapi.json, GET sign-in, GET sign-in/{provider},
		GET sign-in/{provider}/callback, POST sign-in/{provider}/callback, POST sign-in/{provider}/device, POST sign-in/{provider}/ticket,
		POST sign-in/{provider}/logout, OPTIONS files/{conv}, OPTIONS files/{conv}/{file}, DELETE files/cookie, POST /hooks/{conv}/{secret},
		GET unsubscribe/{token}, POST unsubscribe/{token}, GET email/visitor, POST email/visitor, GET workspace, GET workspace/logo`,
	"it concerns only the caller's own data": `
		GET email/addresses, POST email/verification, POST email/confirm,
		GET two-factor, POST two-factor/challenge, POST two-factor/confirm, POST two-factor/factors, DELETE two-factor/factors/{id},
		POST two-factor/recovery-codes, POST sign-in/{provider}/link,
		POST logout, GET me, GET password, POST password, POST unregister, GET sessions, DELETE sessions/{device}, GET devices/{device}/push,
		PUT devices/{device}/push, DELETE devices/{device}/push, GET profile, PUT profile, PUT profile/data, PUT profile/picture, PUT profile/status,
		PUT profile/commands,
		DELETE profile/picture, GET settings, PUT settings/{name}, DELETE settings/{name}, GET contacts, PUT contacts/{user}, DELETE contacts/{user},
		GET drafts, PUT drafts/{conv}, PUT files/cookie, GET account/files, GET addresses, PUT addresses/{address}, DELETE addresses/{address},
		GET account/incoming, GET do-not-disturb, PUT do-not-disturb, GET email-notices, PUT email-notices,
		GET conversations/{conv}/email, POST conversations/{conv}/email,
		GET scheduled, POST scheduled, GET scheduled/{id}, PUT scheduled/{id}, DELETE scheduled/{id}`,
	"the scope of the token": `
		POST conversations, POST previews, GET channels, GET users, GET users/{user}, GET users/{user}/picture, GET people, GET presence, POST changes,
		GET emoji, GET emoji/{emoji}, GET user-groups, GET user-groups/{handle}`,
	"what the caller can read of each conversation": `
		GET feed, GET search, GET mentions, GET threads, GET users/{user}/conversations, POST keys, GET conversations/{conv}/events, GET conversations/{conv}/picture,
		GET live, GET live/older, GET conversations/{conv}/live, GET conversations/{conv}/live/older,
		GET files/{conv}/{file}, GET files/{conv}/{file}/preview, POST files/{conv}/{file}/link, GET conversations/{conv}/user-groups/{handle}`,
	"rows.ChangeContent":  `HEAD files/{conv}/{file}, PATCH files/{conv}/{file}, DELETE files/{conv}/{file}, PUT files/{conv}/{file}/preview`,
	"rows.DeleteMessage":  `POST conversations/{conv}/messages/{seq}/close`,
	"rows.Write":          `POST conversations/{conv}/keys, POST conversations/{conv}/typing, POST conversations/{conv}/call`,
	"rows.ManageWebhooks": `DELETE conversations/{conv}/incoming/{webhook}, POST conversations/{conv}/incoming/{webhook}/takeover`,

	"the caller's own seat in the call": `POST conversations/{conv}/call/leave, POST conversations/{conv}/call/offer`,
}

// commandGuards lists every Raft log command by what decides who may cause it.
var commandGuards = map[string]string{
	"the permission table": `
		Append, Act, React, Revise, EditLevel4, SetPreview, ReplacePreview, Alter, AlterWithPermissions, SetPicture, Pin, Delete,
		Invite, EraseAll, EraseBatch, Report, CreateWebhook, RevokeWebhook, PostWebhook, TakeOverWebhook, ClosePoll, JoinCall`,
	"the permission table and the admission function": `ChangeMembers, Key, Restrict, Accept, Join, SyncMembers, Import, Retire`,
	"the scope of the token":                          `Create, CreatePrivate, CreateWithPermissions`,
	"the wrapped command":                             `Capitals, WithRights, Attempt, Audit`,
	"it changes only the caller's own state": `
		Marks, SetMark, SetNotify, Follow, MarkThread, MarkReactions, MarkSeen, Reject, SetProfile, SetProfileData, SetUserPicture, SetAvailability,
		SetEmailNotices, SetSetting, SetContact,
		SetTarget, SaveDraft, SaveScheduled, CancelScheduled, LeaveCall`,
	"the account service, for a user, an operator or an identity provider": `
		Register, Vacate, ClaimAdmin, ChangeAccount, OpenSession, RenewSession, EndSession, DeleteUser, EraseAccount, MakeTicket, SetHandle, ClaimHandle,
		OpenWithFactor, ConfirmSession, ChangeFactors, ReplaceFactors, RecordSignIn,
		FreeHandle, SetRecord, SetActive, SetDisabled, ChangeGroup, SetIdentity, MakeLinkedTicket, EndLinked, SupersedeLink, LinkIdentity, UnlinkIdentity,
		SetApproval, SetExempt, AddAddress, VerifyAddress, ResetPassword, EmailAll, SetVisitorAddress`,
	"the role that an admin route requires": `
		ImportAccount, AddAlias, FollowExport, SetWorkspace,
		SetEmoji, SetDefault, ResolveCase, MapGroup, EnableChanges, PutWebhook, DeleteWebhook, RotateWebhook, ResumeWebhook, RaiseLevel,
		Bootstrap, SetNodeState, RemoveNode, SetToken, CreateToken, RevokeToken, AddAuthority, BeginMove, AbortMove, PauseMoves, AddGroups,
		ReserveGroup, ReleaseGroup, SteerBalance, PreferZone, SetFactorPolicy, ChangeUserGroup`,
	"only nodes propose it": `
		Trim, MoveFile, ForgetObject, EraseUser, DropRestriction, Onboarded, Probe, JoinNode, UpdateNode, SetReplicas, AdvanceTrust, SwitchMove, EndMove,
		Backfill, PushCursor, ForgetRequests, BeginSlots, AdvanceSlots, ImportRows, ActivateSlots, DropRows, TrimChanges, SaveWebhook, Touch, Due, Pushed,
		BulkDue, RingDue, EmailDue, Emailed, EmailCursor, QueueEmail, DequeueEmail, SaveEmailUsage, ExpireSignIns,
		LinksRevoked, HookCursor, EndOrder, EndSync, BeginCheck, EndCheck, IndexSenders, BackfillAuthors, Reclaim,
		UseListIndex, TrackLists, SettleLists, RestLists, UpdateListIndex, ClaimScheduled, SettleScheduled, LeaveUserGroups,
		ResealFactor, AmendTarget, AdoptVisitorAddress, ResealWebhook,
		HostCall, RenewCall, ExpireCall`,
}

// checkClassified fails unless the classes list each name exactly once, and nothing else.
func checkClassified(t *testing.T, names []string, classes map[string]string) {
	t.Helper()
	for _, list := range classes {
		for name := range strings.SplitSeq(list, ",") {
			if i := slices.Index(names, strings.TrimSpace(name)); i >= 0 {
				names = slices.Delete(names, i, i+1)
			} else {
				t.Errorf("%s does not exist, or is classified twice", strings.TrimSpace(name))
			}
		}
	}
	for _, name := range names {
		t.Errorf("%s is not classified: decide who may use it, and list it in this file", name)
	}
}

func TestNoRouteIsForgotten(t *testing.T) {
	var doc struct {
		Paths map[string]map[string]json.RawMessage
	}
	if err := json.Unmarshal(api.OpenAPI(), &doc); err != nil {
		t.Fatal(err)
	}
	_, rows := parse(t, groups)
	var routes []string
	for path, operations := range doc.Paths {
		for method := range operations {
			method = strings.ToUpper(method)
			tried := slices.ContainsFunc(rows, func(r row) bool { return verbs[r.verb].method == method && verbs[r.verb].path == path })
			if !tried && !strings.HasPrefix(path, "/v1/admin/") {
				routes = append(routes, method+" "+strings.TrimPrefix(path, "/v1/"))
			}
		}
	}
	checkClassified(t, routes, otherRoutes)
}

// commandsOf returns the names of the commands that fsm/tags.go declares and the function selects.
func commandsOf(t *testing.T, selects func(fsm.Tag) bool) (names []string) {
	t.Helper()
	source, err := os.ReadFile("../../fsm/tags.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, match := range regexp.MustCompile(`Tag(\w+) += declare\((\d+)`).FindAllStringSubmatch(string(source), -1) {
		if tag, _ := strconv.Atoi(match[2]); selects(fsm.Tag(tag)) {
			names = append(names, match[1])
		}
	}
	return names
}

func TestNoCommandIsForgotten(t *testing.T) {
	checkClassified(t, commandsOf(t, func(fsm.Tag) bool { return true }), commandGuards)
}

// userCommands returns the names of the commands that the user state machine applies.
func userCommands(t *testing.T) []string {
	t.Helper()
	return commandsOf(t, func(tag fsm.Tag) bool { return chat.CodeOf(user.Check(tag, nil)) != chat.UnknownType })
}
