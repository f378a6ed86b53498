package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/listindex"
)

// rules has the function that applies each command of this package.
var rules = fsm.MustRules(
	ofAnyUser((*change).importAccount),
	ofAnyUser((*change).addAlias),
	ofUser((*change).followExport),
	ofAnyUser((*change).register),
	ofAnyUser((*change).renew),
	ofAnyUser((*change).end),
	ofAnyUser((*change).delete),
	ofAnyUser((*change).linksRevoked),
	ofAnyUser((*change).onboarded),
	ofUser((*change).alter),
	ofUser((*change).open),
	ofUser((*change).openWithFactor),
	ofUser((*change).confirmSession),
	ofUser((*change).recordSignIn),
	ofAnyUser((*change).expireSignIns),
	ofUser((*change).changeFactors),
	ofUser((*change).replaceFactors),
	fsm.RuleOf(setFactorPolicy),
	ofUser((*change).profile),
	ofUser((*change).picture),
	ofUser((*change).profileData),
	ofUser((*change).availability),
	ofUser((*change).setting),
	ofUser((*change).contact),
	ofUser((*change).makeTicket),
	ofUser((*change).handle),
	ofUser((*change).target),
	ofUser((*change).hookCursor),
	ofUser((*change).amendTarget),
	ofUser((*change).resealFactor),
	ofUser((*change).adoptVisitorAddress),
	ofUser((*change).saveDraft),
	ofUser((*change).setActive),
	ofUser((*change).setDisabled),
	fsm.RuleOf(setRecord),
	fsm.RuleOf(endOrder),
	fsm.RuleOf(claim),
	fsm.RuleOf(free),
	fsm.RuleOf(touch),
	fsm.RuleOf(pushCursor),
	fsm.RuleOf(due),
	fsm.RuleOf(bulkDue),
	fsm.RuleOf(ringDue),
	fsm.RuleOf(pushed),
	fsm.RuleOf(changeGroup),
	fsm.RuleOf(mapGroup),
	fsm.RuleOf(endSync),
	fsm.RuleOf(changeUserGroup),
	fsm.RuleOf(leaveUserGroups),
	ofUser((*change).addAddress),
	ofUser((*change).verifyAddress),
	ofUser((*change).resetPassword),
	fsm.RuleOf(emailDue),
	fsm.RuleOf(emailed),
	fsm.RuleOf(emailCursor),
	ofUser((*change).emailNotices),
	ofUser((*change).setVisitorAddress),
	ofUser((*change).queueEmail),
	fsm.RuleOf(dequeueEmail),
	fsm.RuleOf(saveEmailUsage),
	fsm.RuleOf(setWorkspace),
	ofUser((*change).saveScheduled),
	ofUser((*change).cancelScheduled),
	ofUser((*change).claimScheduled),
	ofUser((*change).settleScheduled),
	fsm.RuleOf(listindex.Apply),
	fsm.RuleOf(setEmoji),
	ofAnyUser((*change).erase),
	ofUser((*change).setIdentity),
	ofUser((*change).linkIdentity),
	ofUser((*change).unlinkIdentity),
	ofUser((*change).setApproval),
	ofUser((*change).setExempt),
	ofUser((*change).makeLinkedTicket),
	ofUser((*change).beginCheck),
	ofUser((*change).endCheck),
	ofUser((*change).endLinked),
	ofUser((*change).supersedeLink),
)

// Decode decodes a command of this package. It does not retain b.
func Decode(b []byte) (fsm.Command, error) {
	tag, body, err := fsm.Split(b)
	if err != nil {
		return nil, err
	}
	return rules.Decode(tag, body)
}

// Check returns an error unless body is a valid encoding of the user command with the given tag.
func Check(tag fsm.Tag, body []byte) error {
	_, err := rules.Decode(tag, body)
	return err
}

// ofAnyUser returns a rule that loads the account of the command's user, even if the account is deleted, and then calls the
// function `apply`.
func ofAnyUser[C userCommand, P fsm.Walker[C]](apply func(*change, C) (fsm.Result, error)) fsm.Rule[*fsm.Tx] {
	return fsm.RuleOf[*fsm.Tx, C, P](func(tx *fsm.Tx, c C) (fsm.Result, error) {
		if !chat.ValidUserID(string(c.user())) {
			return fsm.Refuse(chat.Invalid, "the user ID is malformed"), nil
		}
		account, known, err := findAccount(tx.W, tx.Group, c.user())
		if err != nil {
			return fsm.Result{}, err
		}
		if account.User != c.user() {
			return fsm.Refuse(chat.Exists, "this name is not available: choose another").WithReason(chat.ReasonUsernameTaken), nil
		}
		return apply(&change{tx, account, known, account.IsEnabledAdmin()}, c)
	})
}

// ofUser is like ofAnyUser, but rejects commands for deleted users.
func ofUser[C userCommand, P fsm.Walker[C]](apply func(*change, C) (fsm.Result, error)) fsm.Rule[*fsm.Tx] {
	return ofAnyUser[C, P](func(in *change, c C) (fsm.Result, error) {
		if in.Flags&Deleted != 0 {
			return fsm.Refuse(chat.NotFound, "this user has been deleted"), nil
		}
		return apply(in, c)
	})
}

type userCommand interface {
	fsm.Command
	user() chat.UserID
}

func (c Register) user() chat.UserID      { return c.User }
func (c ChangeAccount) user() chat.UserID { return c.User }
func (c SetProfile) user() chat.UserID    { return c.User }
func (c SetSetting) user() chat.UserID    { return c.User }
func (c OpenSession) user() chat.UserID   { return c.User }
func (c RenewSession) user() chat.UserID  { return c.User }
func (c EndSession) user() chat.UserID    { return c.User }
func (c SetContact) user() chat.UserID    { return c.User }
func (c MakeTicket) user() chat.UserID    { return c.User }
func (c DeleteUser) user() chat.UserID    { return c.User }
func (c SetHandle) user() chat.UserID     { return c.User }
func (c HookCursor) user() chat.UserID    { return c.User }
func (c SetTarget) user() chat.UserID     { return c.User }
