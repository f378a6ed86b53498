package backup

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/shard"
)

// restoreHandlers repeat what was deleted or revoked after the restore point. They take access away, and grant none, except to the
// successor of an owner and to the identity that has replaced a password.
var restoreHandlers = fsm.MustHandlers(fsm.StageRestore, map[string]func(*comparison, context.Context) error{
	"accounts":          func(c *comparison, _ context.Context) error { return c.users().Accounts() },
	"scim":              func(c *comparison, _ context.Context) error { return c.users().Rosters() },
	"scheduled":         func(c *comparison, _ context.Context) error { return c.users().Scheduled() },
	"deleted users":     (*comparison).deletedUsers,
	"webhooks":          (*comparison).webhooks,
	"messages":          (*comparison).messages,
	"settings":          inEachConv((*convComparison).settings),
	"invitations":       inEachConv((*convComparison).invitations),
	"incoming webhooks": inEachConv((*convComparison).incomingWebhooks),
	"restrictions":      inEachConv((*convComparison).restrictions),
	"members": func(c *comparison, ctx context.Context) error {
		return c.eachConv(ctx, &c.owned, true, (*convComparison).members)
	},
})

// comparison compares some slots of a restored Raft group with the later state of a backed-up one.
type comparison struct {
	*repeating
	later      fsm.Reader
	laterGroup uint32
	slots      shard.SlotSet // where to look for deletions, which leave a tombstone
	owned      shard.SlotSet // those of the slots whose later state is complete and current, so that a missing row means a revocation
}

func (c *comparison) users() user.Comparison {
	repeat := func(what string, cmd fsm.Command) error {
		switch h := cmd.(type) { // a handle has a slot of its own
		case user.FreeHandle:
			c.Routed = append(c.Routed, NewRoutedCommand(h.Handle, what, cmd))
			return nil
		case user.ClaimHandle:
			claim := NewRoutedCommand(h.Handle, what, cmd)
			claim.Last = true // any Raft group's comparison may have to free the handle first
			c.Routed = append(c.Routed, claim)
			return nil
		}
		return c.revoke(what, cmd)
	}
	return user.Comparison{Then: c.then, Later: c.later, ThenGroup: c.group, LaterGroup: c.laterGroup, Slots: &c.owned, Repeat: repeat}
}

func (c *comparison) webhooks(context.Context) error {
	restored, err := webhook.All(c.then, c.group)
	if err != nil {
		return err
	}
	later, err := webhook.All(c.later, c.laterGroup)
	for _, w := range restored {
		if err != nil || !c.owned.Has(shard.SlotOf(w.Name)) {
			continue
		}
		what := "the cluster webhook " + w.Name
		at := slices.IndexFunc(later, func(l webhook.Webhook) bool { return l.Name == w.Name && l.ID == w.ID })
		if at < 0 || later[at].Settings.URL != w.Settings.URL {
			c.note(what + " is not restored, because it was deleted or got another URL after the restore point")
			err = c.revoke(what, webhook.Delete{Name: w.Name})
			continue
		}
		if later[at].Settings.Types != w.Settings.Types {
			err = c.revoke("an event type of "+what, webhook.Put{Name: w.Name, Settings: later[at].Settings})
		}
		if err == nil && later[at].Secret != w.Secret && later[at].Revision != w.Revision { // sealing it again is no revision
			err = c.revoke("the secret of "+what, webhook.Rotate{Name: w.Name, Secret: later[at].Secret})
		}
	}
	return err
}

// convComparison compares a restored conversation with its later state.
type convComparison struct {
	*repeating
	prefix  *rows.Prefix
	later   laterConv
	was, is rows.Conv
}

// eachConv calls fn for each conversation in the slots that has rows in the later state and, unless alsoNew is set, exists at the restore point.
func (c *comparison) eachConv(ctx context.Context, slots *shard.SlotSet, alsoNew bool, fn func(*convComparison) error) error {
	for first, last := range slots.Runs() {
		for next := fsm.AppendSlot(fsm.AppendPrefix(nil, c.laterGroup, fsm.AreaConv), first); ; {
			place, err := rows.NextConv(c.later, next)
			if err = cmp.Or(err, context.Cause(ctx)); err != nil {
				return err
			}
			if place == nil || slotAt(place) > last {
				break
			}
			in := convComparison{repeating: c.repeating, prefix: rows.PrefixAt(c.group, place), later: laterConv{c.later, rows.PrefixAt(c.laterGroup, place)}}
			existed, err := rows.Get(c.then, in.prefix.Numbered(rows.KindConv), &in.was)
			if err == nil && !in.was.Deleted && (existed || alsoNew) {
				if in.is, err = rows.ConvAt(c.later, in.later.prefix); err == nil {
					err = fn(&in)
				}
			}
			if err != nil {
				return err
			}
			next = in.later.prefix.Key(nil, 0xff)
		}
	}
	return nil
}

// inEachConv returns a handler that calls fn for each conversation that still exists in the later state.
func inEachConv(fn func(*convComparison) error) func(*comparison, context.Context) error {
	return func(c *comparison, ctx context.Context) error {
		return c.eachConv(ctx, &c.owned, false, func(in *convComparison) error {
			if in.is.Deleted {
				return nil
			}
			return fn(in)
		})
	}
}

// byServer repeats a revocation whose actor is unknown.
var byServer = deleter{user: conv.ServerUser, app: true}

func (c *convComparison) revokeAs(by deleter, what string, command func(chat.UserID, chat.ClientID) fsm.Command) error {
	ok, err := c.applyAs(c.was.ID, what+" in "+string(c.was.ID), command, by)
	if ok {
		c.Revocations++
	}
	return err
}

// settings repeats the changes that made a conversation more private.
func (c *convComparison) settings() error {
	if u := chat.KeyLogUser(c.was.ID); u != "" && c.is.Keys.Seen != c.was.Keys.Seen {
		c.note("the encryption devices of " + string(u) + " changed after the restore point: ask the user to remove any lost device again")
	}
	if c.is.Archived && !c.was.Archived { // a command of its own, so that a lower feature level does not reject the other changes
		err := c.revokeAs(byServer, "write access", func(by chat.UserID, id chat.ClientID) fsm.Command {
			return conv.AlterWithPermissions{
				Alter: conv.Alter{Conv: c.was.ID, Actor: by, Device: restoreDevice, ClientID: id}, Options: conv.Options{Archiving: conv.Archive},
			}
		})
		if err != nil {
			return err
		}
	}
	var change conv.AlterWithPermissions
	for _, f := range chat.PermissionFields {
		was, is := *f.In(&c.was.Permissions), *f.In(&c.is.Permissions)
		if was == "" && f.Level > 4 { // setting it needlessly would require a feature level that the restored cluster may lack
			was = f.Default
		}
		if is == chat.PermitAdmins && was != is {
			*f.In(&change.Permissions) = is
		}
	}
	if c.was.Open && !c.is.Open {
		change.Fields = chat.AlterOpen
	}
	if c.was.Listed && !c.is.Listed {
		change.Options.Listing = conv.Unlisted
	}
	if policy := c.is.CurrentPolicy(); policy != c.was.CurrentPolicy() && policy != chat.AllHistory {
		change.Options.Policy = policy
	}
	if change == (conv.AlterWithPermissions{}) {
		return nil
	}
	return c.revokeAs(byServer, "the former access settings", func(by chat.UserID, id chat.ClientID) fsm.Command {
		change.Conv, change.Actor, change.Device, change.ClientID = c.was.ID, by, restoreDevice, id
		if change.Permissions.IsZero() && change.Options == (conv.Options{}) {
			return change.Alter
		}
		return change
	})
}

// invitations revokes the invitations that were revoked or used up.
func (c *convComparison) invitations() (failed error) {
	err := rows.Each(c.then, c.prefix, rows.KindInvitation, func(hash []byte, was rows.Invitation) bool {
		var is rows.Invitation
		_, failed = rows.Get(c.later.view, rows.Named(c.later.prefix, rows.KindInvitation, hash), &is)
		if failed == nil && was.Left > 0 && is.Left == 0 {
			failed = c.revokeAs(byServer, fmt.Sprintf("the invitation %x", hash), func(by chat.UserID, _ chat.ClientID) fsm.Command {
				return conv.Invite{Conv: c.was.ID, Actor: by, Hash: chat.Hash(hash)}
			})
		}
		return failed == nil
	})
	return cmp.Or(err, failed)
}

// incomingWebhooks repeats the revocations of incoming webhooks, so that no admin can resume them.
func (c *convComparison) incomingWebhooks() (failed error) {
	err := rows.Each(c.then, c.prefix, rows.KindWebhook, func(id []byte, was rows.Webhook) bool {
		var is rows.Webhook
		var found bool // the row of a revoked webhook is deleted after some days
		found, failed = rows.Get(c.later.view, rows.Named(c.later.prefix, rows.KindWebhook, id), &is)
		if failed == nil && was.DeletedMS == 0 && (!found || is.DeletedMS != 0) {
			failed = c.revokeAs(byServer, "the incoming webhook "+was.ID(), func(by chat.UserID, _ chat.ClientID) fsm.Command {
				return conv.RevokeWebhook{Conv: c.was.ID, Actor: by, ID: was.ID()}
			})
		}
		return failed == nil
	})
	return cmp.Or(err, failed)
}

// restrictions repeats the bans, and the timed restrictions that have not expired.
func (c *convComparison) restrictions() (failed error) {
	nowMS := c.newest.repo.now().UnixMilli()
	err := rows.Each(c.later.view, c.later.prefix, rows.KindRestriction, func(u []byte, is rows.Restriction) bool {
		var was chat.Restriction
		was, failed = rows.ReadRestriction(c.then, c.prefix, &c.was, u)
		if failed != nil || !is.ActiveAt(nowMS) || was.Banned || !is.Banned && is.UntilMS <= was.UntilMS {
			return failed == nil
		}
		cmd := conv.Restrict{Conv: c.was.ID, Device: restoreDevice, User: chat.UserID(u), Ban: is.Banned, Reason: is.Reason}
		if !is.Banned {
			cmd.DurationMS = min(max(is.UntilMS-nowMS, chat.MinRestrictionDuration.Milliseconds()), chat.MaxRestrictionDuration.Milliseconds())
		}
		failed = c.revokeAs(deleter{user: is.By, app: true}, "the unrestricted access of "+string(u), func(by chat.UserID, id chat.ClientID) fsm.Command {
			cmd.Actor, cmd.ClientID = by, id
			return cmd
		})
		return failed == nil
	})
	return cmp.Or(err, failed)
}

// roleChange is a member's later role, and the entry that set it.
type roleChange struct {
	chat.Change
	seq chat.Seq
	was chat.Role // at the restore point
}

// members repeats removals, demotions and blocks. If that would leave no owner, it first appoints one of the later owners.
func (c *convComparison) members() (failed error) {
	if c.is.Deleted || c.was.ID == "" && c.is.Kind != chat.Direct { // a block concerns the user, even if the conversation is newer
		return nil
	}
	var others, owners, successor []roleChange
	err := rows.Each(c.later.view, c.later.prefix, rows.KindMember, func(u []byte, is rows.Member) bool {
		var was rows.Member
		was, _, failed = rows.ReadMember(c.then, c.prefix, u)
		change := roleChange{chat.Change{User: chat.UserID(u), Role: is.Role}, is.Seq, was.Role}
		switch {
		case failed != nil:
		case c.is.Kind == chat.Direct:
			failed = c.block(change.User)
		case is.Role < was.Role && was.Role == chat.Owner:
			owners = append(owners, change)
		case is.Role < was.Role:
			others = append(others, change)
		case is.Role == chat.Owner && (successor == nil || was.Role != chat.NoRole):
			successor = []roleChange{change}
		}
		return failed == nil
	})
	if len(owners) == 0 || len(owners) < c.was.Owners {
		successor = nil
	}
	err = cmp.Or(err, failed)
	for _, change := range slices.Concat(others, successor, owners) { // below feature level 4, only the owners can make the other changes
		if err == nil {
			err = c.changeRole(change)
		}
	}
	return err
}

func (c *convComparison) changeRole(change roleChange) error {
	e, err := rows.ReadEntry(c.later.view, c.later.prefix, change.seq)
	if err != nil {
		return err
	}
	// The actor may not have had the right yet. The application role avoids naming another admin instead.
	by := deleter{user: chat.UserID(e.Sender), app: string(e.Sender) != string(change.User)}
	device := restoreDevice
	if d := chat.DeviceID(e.Device); d == conv.SCIMDevice || d == conv.DeletedDevice {
		device = conv.DeletedDevice // no other device may end a membership that a SCIM group manages
	}
	if chat.IsPrivate(c.was.ID) && change.Role == chat.Owner && change.was != chat.NoRole {
		device = conv.DeletedDevice // no other device may appoint a successor without a new key
	}
	what := fmt.Sprintf("the role that %s had before entry %d", change.User, change.seq)
	return c.revokeAs(by, what, func(by chat.UserID, id chat.ClientID) fsm.Command {
		return conv.ChangeMembers{Conv: c.was.ID, Actor: by, Device: device, ClientID: id, Changes: []chat.Change{change.Change}}
	})
}

// block repeats that u has blocked the other user of a direct conversation.
func (c *convComparison) block(u chat.UserID) error {
	was, _, err := rows.ReadMark(c.then, c.group, u, c.is.ID)
	if err != nil {
		return err
	}
	is, _, err := rows.ReadMark(c.later.view, binary.BigEndian.Uint32(c.later.prefix[:]), u, c.is.ID)
	if err != nil || is.Flags&^was.Flags&rows.Blocks == 0 {
		return err
	}
	what := fmt.Sprintf("the right to write to %s in %s", u, c.is.ID)
	return c.revoke(what, conv.SetMark{Conv: c.is.ID, User: u, Device: restoreDevice, Mask: rows.Blocks, Flags: rows.Blocks})
}
