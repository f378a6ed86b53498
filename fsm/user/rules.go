package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/listindex"
)

// rules maps each command tag of this package to its implementation. The command's type is inferred from the function
// that applies it.
var rules = map[fsm.Tag]rule{
	fsm.TagImportAccount: ofAnyUser((*change).importAccount),
	fsm.TagAddAlias:      ofAnyUser((*change).addAlias),
	fsm.TagFollowExport:  ofUser((*change).followExport),

	fsm.TagRegister:       ofAnyUser((*change).register),
	fsm.TagRenewSession:   ofAnyUser((*change).renew),
	fsm.TagEndSession:     ofAnyUser((*change).end),
	fsm.TagDeleteUser:     ofAnyUser((*change).delete),
	fsm.TagLinksRevoked:   ofAnyUser((*change).linksRevoked),
	fsm.TagOnboarded:      ofAnyUser((*change).onboarded),
	fsm.TagChangeAccount:  ofUser((*change).alter),
	fsm.TagOpenSession:    ofUser((*change).open),
	fsm.TagSetProfile:     ofUser((*change).profile),
	fsm.TagSetUserPicture: ofUser((*change).picture),
	fsm.TagSetProfileData: ofUser((*change).profileData),

	fsm.TagSetAvailability: ofUser((*change).availability),
	fsm.TagSetSetting:      ofUser((*change).setting),
	fsm.TagSetContact:      ofUser((*change).contact),
	fsm.TagMakeTicket:      ofUser((*change).makeTicket),
	fsm.TagSetHandle:       ofUser((*change).handle),
	fsm.TagSetTarget:       ofUser((*change).target),
	fsm.TagHookCursor:      ofUser((*change).hookCursor),
	fsm.TagSaveDraft:       ofUser((*change).saveDraft),
	fsm.TagSetActive:       ofUser((*change).setActive),
	fsm.TagSetDisabled:     ofUser((*change).setDisabled),
	fsm.TagSetRecord:       ofGroup(setRecord),
	fsm.TagEndOrder:        ofGroup(endOrder),
	fsm.TagClaimHandle:     ofGroup(claim),
	fsm.TagFreeHandle:      ofGroup(free),
	fsm.TagTouch:           ofGroup(touch),
	fsm.TagPushCursor:      ofGroup(pushCursor),
	fsm.TagDue:             ofGroup(due),
	fsm.TagBulkDue:         ofGroup(bulkDue),
	fsm.TagPushed:          ofGroup(pushed),
	fsm.TagChangeGroup:     ofGroup(changeGroup),
	fsm.TagMapGroup:        ofGroup(mapGroup),
	fsm.TagEndSync:         ofGroup(endSync),

	fsm.TagAddAddress:    ofUser((*change).addAddress),
	fsm.TagVerifyAddress: ofUser((*change).verifyAddress),
	fsm.TagResetPassword: ofUser((*change).resetPassword),

	fsm.TagEmailDue:        ofGroup(emailDue),
	fsm.TagEmailed:         ofGroup(emailed),
	fsm.TagEmailCursor:     ofGroup(emailCursor),
	fsm.TagSetEmailNotices: ofUser((*change).emailNotices),
	fsm.TagQueueEmail:      ofUser((*change).queueEmail),
	fsm.TagDequeueEmail:    ofGroup(dequeueEmail),
	fsm.TagSaveEmailUsage:  ofGroup(saveEmailUsage),

	fsm.TagSetWorkspace: ofGroup(setWorkspace),

	fsm.TagSaveScheduled:   ofUser((*change).saveScheduled),
	fsm.TagCancelScheduled: ofUser((*change).cancelScheduled),
	fsm.TagClaimScheduled:  ofUser((*change).claimScheduled),
	fsm.TagSettleScheduled: ofUser((*change).settleScheduled),

	fsm.TagUpdateListIndex: ofGroup(listindex.Apply),

	fsm.TagSetEmoji: ofGroup(setEmoji),

	fsm.TagEraseAccount: ofAnyUser((*change).erase),

	fsm.TagSetIdentity:      ofUser((*change).setIdentity),
	fsm.TagMakeLinkedTicket: ofUser((*change).makeLinkedTicket),
	fsm.TagBeginCheck:       ofUser((*change).beginCheck),
	fsm.TagEndCheck:         ofUser((*change).endCheck),
	fsm.TagEndLinked:        ofUser((*change).endLinked),
	fsm.TagSupersedeLink:    ofUser((*change).supersedeLink),
}

type rule struct {
	decode func(body []byte) (fsm.Command, error)
	apply  func(tx *fsm.Tx, body []byte) (fsm.Result, error)
}

// Decode decodes a command of this package. It does not retain b.
func Decode(b []byte) (fsm.Command, error) {
	tag, body, err := fsm.Split(b)
	if err != nil {
		return nil, err
	}
	return decode(tag, body)
}

// Check returns an error unless body is a valid encoding of the user command with the given tag.
func Check(tag fsm.Tag, body []byte) error {
	_, err := decode(tag, body)
	return err
}

func decode(tag fsm.Tag, body []byte) (fsm.Command, error) {
	if r, ok := rules[tag]; ok {
		return r.decode(body)
	}
	return nil, fsm.UnknownTag(tag)
}

func ofGroup[C fsm.Command, P fsm.Walker[C]](apply func(*fsm.Tx, C) (fsm.Result, error)) rule {
	return rule{
		decode: func(body []byte) (fsm.Command, error) { return fsm.Read[C, P](body) },
		apply: func(tx *fsm.Tx, body []byte) (fsm.Result, error) {
			c, err := fsm.Read[C, P](body)
			if err != nil {
				return fsm.Result{}, err
			}
			return apply(tx, c)
		},
	}
}

// ofAnyUser returns a rule that loads the account of the command's user, even if the account is deleted, and then calls the
// function `apply`.
func ofAnyUser[C userCommand, P fsm.Walker[C]](apply func(*change, C) (fsm.Result, error)) rule {
	return ofGroup[C, P](func(tx *fsm.Tx, c C) (fsm.Result, error) {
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
func ofUser[C userCommand, P fsm.Walker[C]](apply func(*change, C) (fsm.Result, error)) rule {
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
