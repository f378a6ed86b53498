package access

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// trustTable says what ends when trust ends. In each row, one session or API key sets up everything in the columns, and then the event
// happens. A cell has "-" if the thing stops working, "." if that kind of user cannot have it, or else a key of keptBecause.
const trustTable = `
                     token refresh socket cookie signed push hook jwt  notices reset verify invite incoming invitation botkey scheduled ticket

nothing              same  same    same   same   same   same same same same    same  same   same   same     same       same   same      same
sign-out             -     -       -      -      -      -    -    app  user    user  user   user   user     user       admin  user      admin
reused-refresh-token -     -       -      -      -      -    -    app  user    user  user   user   user     user       admin  user      admin
revoked-by-user      -     -       -      -      -      -    -    app  -       -     -      -      team     -          admin  -         admin
revoked-by-admin     -     -       -      -      -      -    -    app  -       -     -      -      -        -          admin  -         admin
password-change      -     -       -      -      -      -    -    app  -       -     -      -      team     -          admin  -         -
password-leaked      -     -       -      -      -      -    -    app  -       -     -      -      -        -          admin  -         -
reset-by-email       -     -       -      -      -      -    -    app  -       -     -      -      team     -          admin  -         -
reset-by-admin       -     -       -      -      -      -    -    app  -       -     -      -      -        -          admin  -         -
reset-by-admin-link  -     -       -      -      -      -    -    app  -       -     -      -      -        -          admin  -         -
demotion             -     -       -      -      -      -    -    app  user    user  user   user   user     -          admin  user      -
first-second-factor  -     -       -      -      -      -    -    app  user    user  user   user   user     user       admin  user      -
second-factor-reset  -     -       -      -      -      -    -    app  -       -     -      -      team     -          admin  -         -
disabling            -     -       -      -      -      -    -    -    -       -     -      -      -        -          admin  -         -
enabled-again        -     -       -      -      -      -    -    back back    back  back   -      -        -          admin  -         -
deletion             -     -       -      -      -      -    -    -    -       -     -      -      -        -          admin  -         -
erasure              -     -       -      -      -      -    -    -    -       -     -      -      -        -          admin  -         -

sso-sign-out         -     -       -      -      -      -    -    app  user    .     user   user   user     user       admin  user      admin
sso-logout           -     -       -      -      -      -    -    app  user    .     user   user   user     user       admin  user      admin
sso-removal          -     -       -      -      -      -    -    app  -       .     inert  -      team     -          admin  -         -
sso-later-removal    -     -       -      -      -      -    -    app  -       .     inert  -      team     -          admin  -         -
sso-demoted-removal  -     -       -      -      -      -    -    app  -       .     inert  -      team     -          admin  -         -
sso-scim-expired     -     -       -      -      -      -    -    app  -       .     inert  -      team     -          admin  active    -
sso-require          -     -       -      -      -      -    -    app  -       .     inert  -      -        -          admin  -         -
sso-signed-in-again  -     -       -      -      -      -    -    app  back    .     back   back   team     back       admin  back      -
sso-timeout          -     -       -      -      -      -    -    app  -       .     outage outage outage   outage     admin  outage    -
sso-scim             -     -       -      -      -      -    -    -    -       .     -      -      -        -          admin  -         -
sso-scim-reactivated -     -       -      -      -      -    -    back back    .     back   -      -        -          admin  -         -

key-revoked          -     .       -      -      -      -    -    app  .       .     .      -      -        .          .      -         .
`

// secretTable is the row of trustTable whose event affects all users: replacing the auth secret, which revokes all tokens.
const secretTable = `
                     token refresh socket cookie signed push hook   jwt notices reset verify invite incoming invitation botkey scheduled ticket

secret-replaced      -     -       -      -      -      -    -      -   rotate  -     -      rotate rotate   -          rotate rotate    -
`

var keptBecause = map[string]string{
	"same":   "nothing has happened, so this row shows that the checks see what still works",
	"user":   "it belongs to the user, who still has access, and the event is no sign that someone else has set it up",
	"team":   "it belongs to its conversation and receives nothing, and the event is routine or looks like an expired session",
	"active": "SCIM would have reported the user's removal, so the session has only expired",
	"app":    "an application signed it, and only disabling the user overrules the application",
	"admin":  "an administrator made it for someone else, and the audit log records that",
	"back":   "it was only suspended, and the user has access again",
	"inert":  "an address receives nothing until the user signs in again",
	"outage": "an outage of the provider says nothing about the user, and it gives the user no messages",
	"rotate": "the secret does not sign it, and it belongs to a user or a conversation, whom the operator must review after a leak",
}

// trustCommands lists every command of the user state machine by whether it ends trust.
var trustCommands = map[string]string{
	"it causes an event of the table": `
		EndSession, RenewSession, OpenSession, ChangeAccount, ResetPassword, SetDisabled, SetActive, DeleteUser, EraseAccount, BeginCheck, EndCheck, EndLinked,
		SupersedeLink, LinksRevoked, OpenWithFactor, ChangeFactors, ReplaceFactors`,
	"it decides whether another command is allowed": `ConfirmSession, SetFactorPolicy, RecordSignIn`,
	"it sets up a column of the table": `
		SetTarget, AddAddress, VerifyAddress, MakeTicket, MakeLinkedTicket, SetIdentity, FollowExport, ClaimHandle, FreeHandle,
		SaveScheduled, CancelScheduled, ClaimScheduled, SettleScheduled`,
	"it schedules or records a delivery, whose recipient is read again when it is sent": `
		Due, BulkDue, RingDue, Pushed, PushCursor, HookCursor, EmailDue, Emailed, EmailCursor, QueueEmail, DequeueEmail, SaveEmailUsage`,
	"it sets up a visitor's notices, whose end TestVisitorAddressEndsWithTrust in service/account tests": `SetVisitorAddress`,
	"it changes how the user signs in, which the package sso tests":                                      `LinkIdentity, UnlinkIdentity, SetApproval, SetExempt`,

	"it follows a change of the auth secret, which test/e2e/secrets tests": `ResealFactor, AmendTarget, AdoptVisitorAddress`,

	"it is a step of SCIM, which ends trust with SetActive": `SetRecord, EndOrder, ChangeGroup, MapGroup, EndSync`,
	"it neither grants nor ends access to an existing account": `
		SetEmoji, ChangeUserGroup, LeaveUserGroups,
		Register, ImportAccount, AddAlias, Onboarded, SetProfile, SetUserPicture, SetProfileData, SetAvailability, SetSetting, SetContact, SetHandle, SaveDraft,
		SetEmailNotices, SetWorkspace, Touch, UpdateListIndex, ExpireSignIns`,
}

// trustRows lists every kind of row that is stored with an account or is a credential, as area/kind from fsm/rowkinds.go.
var trustRows = map[string]string{
	"it is the state behind an event or a column of the table": `
		06/01, 06/04, 06/07, 06/08, 06/12, 06/13, 06/31, 06/44, 06/46, 02/0b, 02/2b`,
	"it ends when its user is disabled or signed out everywhere":                                 `06/58`,
	"it ends with its webhook":                                                                   `06/0a`,
	"an unverified address receives nothing, and signs in only together with the password":       `06/09`,
	"it is a pending email, whose link is checked when it is used":                               `2b/00`,
	"an encryption device fetches nothing without a session, and only its user can sign it away": `02/0e`,
	"it grants no access and receives no data": `
		06/02, 06/03, 06/05, 06/06, 06/0e, 06/11, 06/16, 06/21, 06/24, 06/27, 06/30, 06/34, 06/35, 06/45, 06/52, 02/28`,
}

func TestNoWayToEndTrustIsForgotten(t *testing.T) {
	checkClassified(t, userCommands(t), trustCommands)
	var kinds []string
	for _, k := range fsm.RowKinds {
		if k.Area == fsm.AreaUser || strings.Contains(k.Export.Reason, "credential") {
			kinds = append(kinds, fmt.Sprintf("%02x/%02x", k.Area, k.Kind))
		}
	}
	checkClassified(t, kinds, trustRows)
}

// TestWhatEndsWhenTrustEnds tries every cell on a node with an SMTP server, a push service and identity providers. It is not parallel,
// because the node finds the push service's certificate through the environment.
func TestWhatEndsWhenTrustEnds(t *testing.T) {
	c := startTrustCluster(t)
	c.tryTable(t, trustTable)
	t.Run("secret", func(t *testing.T) {
		require.Extended(t)
		c.tryTable(t, secretTable)
	})
}

func (c *trustCluster) tryTable(t *testing.T, table string) {
	t.Helper()
	holders := c.parse(t, table)
	together(t, "setup", holders, (*holder).setUp)
	together(t, "event", holders, func(h *holder) {
		trustEvents[h.name](h)
		h.settle()
	})
	// The message for the first row comes last, so a delivery that should not happen would have happened before its notice.
	together(t, "send", holders[1:], (*holder).mention)
	together(t, "send", holders[:1], (*holder).mention)
	wait.True(t, "the first row's notice", holders[0].notified)
	together(t, "check", holders, (*holder).check)
}

func (c *trustCluster) parse(t *testing.T, table string) (holders []*holder) {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(table), "\n")
	for _, line := range lines[1:] {
		cells := strings.Fields(line)
		if len(cells) == 0 {
			continue
		}
		h := &holder{trustCluster: c, name: cells[0], cells: map[string]string{}, works: map[string]func() bool{}}
		h.columns = strings.Fields(lines[0])
		if trustEvents[h.name] == nil || len(cells) != 1+len(trustColumns) {
			t.Fatalf("the row %s needs an event, and a cell for each column", h.name)
		}
		for i, cell := range cells[1:] {
			h.cells[h.columns[i]] = cell
			if cell != "-" && cell != "." && keptBecause[cell] == "" {
				t.Fatalf("%s keeps the column %s without a reason", h.name, h.columns[i])
			}
		}
		holders = append(holders, h)
	}
	return holders
}

// together runs one step for all rows concurrently.
func together(t *testing.T, step string, holders []*holder, do func(*holder)) {
	t.Helper()
	var rows sync.WaitGroup
	for _, h := range holders {
		rows.Go(func() { t.Run(step+" "+h.name, func(t *testing.T) { h.t = t; do(h) }) })
	}
	rows.Wait()
	if t.Failed() {
		t.FailNow()
	}
}

// check tries the columns from left to right. The ticket comes last, because using it signs the user in again.
func (h *holder) check() {
	for _, column := range h.columns {
		switch cell, works := h.cells[column], h.works[column]; {
		case cell == ".":
		case cell == "-" && works():
			h.t.Errorf("%s still works", column)
		case cell != "-" && (column == "push" || column == "hook" || column == "notices"):
			wait.True(h.t, column, works)
		case cell != "-" && !works():
			h.t.Errorf("%s has ended, but should be kept: %s", column, keptBecause[cell])
		}
	}
}
