package user

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// Comparison finds the access that was revoked between a restored state and a later one. Both states must have all rows of the slots, and
// must allow reads during a scan.
type Comparison struct {
	Then, Later           fsm.Reader
	ThenGroup, LaterGroup uint32
	Slots                 *shard.SlotSet
	Repeat                func(what string, c fsm.Command) error // applies a command without affecting Then
}

// Accounts repeats the revocations that concern accounts, other than their deletion.
func (c Comparison) Accounts() error {
	if err := c.factorPolicy(); err != nil {
		return err
	}
	return eachAccountIn(c.Later, c.LaterGroup, c.Slots, func(later *Account) error {
		if later.Flags&Deleted != 0 {
			return nil
		}
		then, err := ReadAccount(c.Then, c.ThenGroup, later.User)
		if err != nil {
			return err
		}
		return errors.Join(c.rejection(later), c.devices(&then), c.unlinked(&then, later), c.rights(&then, later), c.disabled(&then, later),
			c.addresses(later.User), c.emailNotices(&then), c.factors(&then), c.linked(&then, later))
	})
}

// rejection repeats the identity provider's rejection of a user, which suspends the user's invite links.
func (c Comparison) rejection(later *Account) error {
	if !later.Rejected {
		return nil
	}
	return each(c.Then, c.ThenGroup, later.User, kindLink, "\x00", func(device string, val []byte) (more bool, err error) {
		l, err := readLink(device, val)
		if err != nil {
			return false, err
		}
		return false, c.Repeat("the SSO sign-ins of "+string(later.User), EndLinked{User: later.User, Name: l.Subject, IssuedS: Ineligible, Lapsed: later.Lapsed})
	})
}

// devices ends sessions and push subscriptions. The sessions' tokens are invalid in the new cluster anyway, but their rows would keep the
// webhooks that they registered alive.
func (c Comparison) devices(then *Known) error {
	u := then.User
	for _, s := range then.Sessions {
		later, _, err := find[Session](c.Later, userKey(c.LaterGroup, u, kindSession, string(s.Device)))
		if err == nil && later.Epoch != s.Epoch {
			err = c.Repeat(fmt.Sprintf("the session %s of %s", s.Device, u), EndSession{User: u, Device: s.Device, Epoch: s.Epoch})
		}
		if err != nil {
			return err
		}
	}
	targets, err := ReadTargets(c.Then, c.ThenGroup, u)
	for _, t := range targets {
		later, _, err := find[Target](c.Later, userKey(c.LaterGroup, u, kindTarget, string(t.Device)))
		amended := later.Amendments > 0 && later.SetMS == t.SetMS // it is still the same registration
		if err == nil && !amended && !bytes.Equal(later.JSON, t.JSON) {
			err = c.Repeat(fmt.Sprintf("the push subscription or webhook %s of %s", t.Device, u), SetTarget{User: u, Device: t.Device})
		}
		if err != nil {
			return err
		}
	}
	return err
}

// addresses removes the verified email addresses that the user has lost, because they receive messages and password links.
func (c Comparison) addresses(u chat.UserID) error {
	then, thenErr := ReadMailbox(c.Then, c.ThenGroup, u)
	later, err := ReadMailbox(c.Later, c.LaterGroup, u)
	if err = errors.Join(thenErr, err); err != nil {
		return err
	}
	repeat := func(cmd fsm.Command) { err = errors.Join(err, c.Repeat("an email address of "+string(u), cmd)) }
	for _, a := range append(then.Addresses, Address{Address: then.Identity.Address}) {
		if then.Verified(a.Address) && !later.Verified(a.Address) {
			repeat(FreeHandle{Handle: a.Address, User: u})
			repeat(SetHandle{User: u, Handle: a.Address, Remove: true})
		}
	}
	if id := then.Identity; then.Verified(id.Address) && !later.Verified(id.Address) {
		id.Address = ""
		repeat(SetIdentity{User: u, Identity: id})
	} else if !id.Known && later.Identity.Known && len(then.Addresses) > 0 { // the remaining addresses no longer reset the password
		repeat(SetIdentity{User: u, Identity: Identity{Known: true}})
	}
	return err
}

// rights removes administrative roles, repeats a conversion to a guest, and replaces a password that may have been changed because it had leaked.
func (c Comparison) rights(then *Known, later *Account) error {
	change := ChangeAccount{User: later.User, Mask: then.Flags &^ later.Flags & (Admin | Roles)}
	converted, err := c.converted(then, later)
	if err != nil {
		return err
	}
	if converted {
		level, err := fsm.ReadLevel(c.Then, c.ThenGroup)
		if err != nil {
			return err
		}
		change.Flags = Guest
		if level < fsm.Level6 { // the restored cluster would treat the guest as a member
			change.Flags = Disabled
		}
		change.Mask |= change.Flags
	}
	password := later.Password
	if then.Linked.Identity != later.Linked.Identity { // the link that follows suspends it again
		password = cmp.Or(later.Linked.Password, password)
	}
	if then.Password != "" && then.Password != password {
		// Without Keep, this would be a reset, which cancels the verification of addresses that the user still has.
		change.Password, change.Keep = cmp.Or(password, withdrawnPassword), "no device" // not a valid ID
	}
	if change.Mask == 0 && change.Password == "" {
		return nil
	}
	return c.Repeat("the former password or roles of "+string(later.User), change)
}

// converted reports whether a user has become a guest. A user of externally issued tokens or of an identity provider could return without
// an account, so it creates one. The name of a user who registered or was imported stays free.
func (c Comparison) converted(then *Known, later *Account) (bool, error) {
	if is := later.Flags&^then.Flags&Guest != 0; !is || then.Exists {
		return is, nil
	}
	_, imported, err := get(c.Later, userKey(c.LaterGroup, later.User, kindOrigin, ""))
	if err != nil || imported || !later.Request.IsZero() {
		return false, err
	}
	return true, c.Repeat("the account of "+string(later.User), Register{User: later.User}) // applied once, although disabled may repeat it
}

// disabled repeats each origin's decision to disable an account, so that the same origins can enable it again.
func (c Comparison) disabled(then *Known, later *Account) error {
	if later.Flags&Disabled == 0 {
		return nil
	}
	u := later.User
	was, _, thenErr := readDisabledBy(c.Then, c.ThenGroup, &then.Account)
	is, stamp, laterErr := readDisabledBy(c.Later, c.LaterGroup, later)
	level, err := fsm.ReadLevel(c.Then, c.ThenGroup)
	if err = errors.Join(err, thenErr, laterErr); err != nil || !then.Exists && is == ByImport { // repeating the import needs the name
		return err
	}
	repeat := func(cmd fsm.Command) { err = errors.Join(err, c.Repeat("the account of "+string(u), cmd)) }
	missing := is &^ was
	if missing&ByProvider != 0 && level >= fsm.LevelOf(fsm.TagSetActive) {
		repeat(SetActive{User: u, Stamp: stamp})
		missing &^= ByProvider
	} else if !then.Exists { // a user with externally issued tokens needs no account
		repeat(Register{User: u})
	}
	settable := level >= fsm.LevelOf(fsm.TagSetDisabled) && then.Flags&later.Flags&(Admin|Roles) == 0
	for _, by := range []Origin{ByApplication, ByImport} {
		if missing&by != 0 && settable && (by != ByImport || !then.DisabledInExport) {
			repeat(SetDisabled{User: u, By: by, Disabled: true})
			missing &^= by
		}
	}
	if missing != 0 { // an operator stands in for the origins whose commands would have no effect
		repeat(ChangeAccount{User: u, Mask: Disabled, Flags: Disabled})
	}
	return err
}

// readDisabledBy returns the origins that have disabled an account, and the stamp of its last SCIM update.
func readDisabledBy(r fsm.Reader, group uint32, a *Account) (Origin, uint64, error) {
	last, _, err := find[lastOrder](r, userKey(group, a.User, kindLastOrder, ""))
	if err != nil {
		return 0, 0, err
	}
	by, err := a.disabledBy(r, group, last)
	return by, last.stamp, err
}

// Rosters repeats the removal and deactivation of SCIM users, their removal from SCIM groups, and the removal of mappings. Otherwise the
// next synchronization would add the users to their conversations again.
func (c Comparison) Rosters() error {
	var name string // of the roster that is being scanned; keys have only its hash, but its records come before its other rows
	return fsm.ScanSlots(c.Then, c.ThenGroup, fsm.AreaRoster, c.Slots, func(key, _ []byte) error {
		laterKey := append(binary.BigEndian.AppendUint32(nil, c.LaterGroup), key[fsm.GroupBytes:]...)
		owns := func(name string) bool { return bytes.HasPrefix(key, placeKey(c.ThenGroup, fsm.AreaRoster, name)) }
		switch kind, rest := cutKind(key); {
		case kind == rosterRecord:
			then, _, err := find[Record](c.Then, key)
			names := RostersOf(then.ProviderID())
			at := slices.IndexFunc(names, owns)
			if err != nil || at < 0 {
				return err
			}
			name = names[at]
			return c.record(name, &then, laterKey)
		case kind == rosterMember && owns(name):
			if _, still, err := c.Later.Get(laterKey); err != nil || still {
				return err
			}
			group, record := chat.ClientID([]byte(rest)), chat.ClientID([]byte(rest[len(rest)/2:]))
			return c.Repeat(fmt.Sprintf("the member %s of the SCIM group %s", record, group), ChangeGroup{Roster: name, ID: group, Remove: []chat.ClientID{record}})
		case kind == rosterMapping && owns(name):
			return c.mapping(name, key, laterKey)
		}
		return nil
	})
}

func (c Comparison) record(roster string, then *Record, laterKey []byte) error {
	later, exists, err := find[Record](c.Later, laterKey)
	if err != nil || exists && later.User == then.User && (later.Active || !then.Active) {
		return err
	}
	level, err := fsm.ReadLevel(c.Then, c.ThenGroup)
	if err != nil {
		return err
	}
	samePerson := exists && later.ProviderID() == then.ProviderID()
	then.Active = then.Active && later.Active && samePerson
	if samePerson && level >= fsm.Level8 { // it has been linked or unlinked
		then.SetAccount(later.User)
	}
	return c.Repeat("the SCIM user "+string(then.User), SetRecord{Roster: roster, Record: *then, Remove: !exists})
}

func (c Comparison) mapping(roster string, key, laterKey []byte) error {
	then, _, err := find[Mapping](c.Then, key)
	if err != nil {
		return err
	}
	later, _, err := find[Mapping](c.Later, laterKey)
	for _, g := range then.Groups {
		if err == nil && !slices.Contains(later.Groups, g) {
			err = c.Repeat(fmt.Sprintf("the mapping of the SCIM group %s to %s", g, then.Conv), MapGroup{Roster: roster, Group: g, Conv: then.Conv, Remove: true})
		}
	}
	return err
}
