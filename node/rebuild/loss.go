package rebuild

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// This file tells the operator what a damaged backup costs, and stops unless the operator accepts that.

// Damage is the result of salvaging an old Raft group.
type Damage struct {
	Causes []string
	Losses []Loss    // empty if other objects make up for the damaged ones
	Since  time.Time // the start of the restore point's full backup; a slot that another group has handed over is at least that recent
}

// Loss describes data that was backed up, but that a damaged backup cannot supply. It concerns either slots or attachments.
type Loss struct {
	Group  shard.GroupID `json:"group"`
	Slots  SlotRanges    `json:"slots,omitzero"`
	After  time.Time     `json:"after,omitzero"` // the slots are restored as of this time; zero if nothing of them remains
	Causes []string      `json:"causes"`

	Affected Names `json:"affected,omitzero"` // those that are known to lose something; the damaged objects may have named others
	AtRisk   Names `json:"at_risk,omitzero"`  // the others in the slots, which lose their writes after that time if they had any

	Attachments int64      `json:"attachments,omitempty"`
	Files       []LostFile `json:"files,omitempty"` // the first of those attachments

	last uint64 // the log index at the time After
}

// withLostFile adds an attachment to the loss of a Raft group's attachments, which may be nil so far.
func withLostFile(l *Loss, g shard.GroupID, f *rows.File, damage error) *Loss {
	if l == nil {
		cause := "an attachment in the backup is truncated or corrupt"
		if backup.IsDamage(damage) || errors.Is(damage, errNotInBucket) {
			cause = humanize.Reason(damage)
		}
		l = &Loss{Group: g, Causes: []string{cause}}
	}
	l.Attachments++
	if len(l.Files) < namesMax {
		l.Files = append(l.Files, LostFile{Conv: f.Conv, Seq: f.Seq})
	}
	return l
}

// Settings returns the cluster-wide settings that are stored in the slots of a loss.
func (l *Loss) Settings() (names []string) {
	for _, setting := range []struct{ key, name string }{
		{user.WorkspaceKey, "the workspace's name, logo and two-factor policy"},
		{user.UserGroupsKey, "user groups"},
		{user.EmojiKey, "custom emoji"},
	} {
		if l.Slots.Has(shard.SlotOf(setting.key)) {
			names = append(names, setting.name)
		}
	}
	return names
}

// lossesIn returns the parts of the losses that concern the given slots.
func (d *Damage) lossesIn(owned func(shard.Slot) bool) (all []Loss) {
	for _, loss := range d.Losses {
		var slots SlotRanges
		for s := range loss.Slots.All() {
			if owned(s) {
				slots.Add(s)
			}
		}
		if slots.Len() > 0 {
			loss.Slots, loss.Affected, loss.AtRisk = slots, loss.Affected.in(&slots.SlotSet), loss.AtRisk.in(&slots.SlotSet)
			all = append(all, loss)
		}
	}
	return all
}

// detourNote tells the operator about damage that costs nothing.
func (d *Damage) detourNote(g shard.GroupID) string {
	return fmt.Sprintf("the backup of Raft group %d is damaged, but other objects in the destination have all of its data: %s",
		g, strings.Join(d.Causes, "; "))
}

// CheckConsent returns an error unless a command that has shown these losses may go on.
func CheckConsent(losses []Loss, accepted bool) error {
	var gone shard.SlotSet
	for i := range losses {
		if losses[i].After.IsZero() {
			gone = gone.Union(losses[i].Slots.SlotSet)
		}
	}
	const putBack = "If the objects are archived, have not been replicated yet, or exist in another copy, put them back and run the command again"
	switch {
	case gone.Len() == shard.Slots:
		return chat.Plain(op, chat.Corrupt, "the backup is too damaged to restore any conversation or account.\n"+putBack, nil)
	case len(losses) == 0 || accepted:
		return nil
	}
	return chat.Plain(op, chat.Corrupt, fmt.Sprintf("the backup is damaged (%s), and restoring it would lose the data listed above.\n%s.\n"+
		"To restore everything else, add --accept-loss", strings.Join(losses[0].Causes, "; "), putBack), nil)
}

// LossWarning is the note for an operator whose restore begins with known losses.
const LossWarning = "warning: the backup is known to be damaged; once it is loaded, the command names what is lost, and goes on only with --accept-loss"

// KnownLosses returns what a restore point will lose by the damage that its catalog shows, without names, and notes about damage that costs
// nothing.
func KnownLosses(ctx context.Context, point *backup.Point) (losses []Loss, notes []string, _ error) {
	src, err := FromBackup(point)
	if err != nil {
		return nil, nil, err
	}
	from := src.Origin()
	owners := from.slots()
	for _, g := range from.Damaged {
		salvaged, err := point.Salvage(ctx, g, backup.KnownDamage)
		if err != nil {
			return nil, nil, err
		}
		damage := damageOf(point, g, salvaged)
		found := damage.lossesIn(func(s shard.Slot) bool { return owners[s] == g })
		if isNew := !slices.Contains(owners, g); isNew && len(damage.Losses) > 0 { // only the logs show which slots have moved to it
			found = []Loss{{Group: g, After: cmp.Or(damage.Losses[0].After, damage.Since), Causes: damage.Causes}}
		}
		if len(found) == 0 && len(damage.Causes) > 0 {
			notes = append(notes, damage.detourNote(g))
		}
		losses = append(losses, found...)
	}
	return losses, notes, nil
}

// wasRepaired reports whether a restore point may differ from that of the plan only because a missing increment has arrived. That changes
// nothing for the Raft groups that are already loaded, because they had no entries in it.
func (p *Plan) wasRepaired(now *Origin) bool {
	if now == nil || now.Name != p.From.Name || now.Groups != p.From.Groups {
		return false
	}
	isNew := func(g shard.GroupID) bool { return !slices.Contains(p.From.Damaged, g) }
	return len(now.Damaged) < len(p.From.Damaged) && !slices.ContainsFunc(now.Damaged, isNew)
}

// announceKnownLosses shows in a dry run what the catalog says will be lost. A real run only warns, because it can say more after loading.
func (c *coordinator) announceKnownLosses(context.Context) error {
	losses := slices.DeleteFunc(slices.Clone(c.opened[0].Losses), func(l Loss) bool {
		findings := c.plan.Findings
		usesBackup := int(l.Group) < len(findings) && findings[l.Group].FromBackup
		return c.plan.isRecovery() && !usesBackup
	})
	if len(losses) == 0 {
		return nil
	}
	if !c.spec.DryRun {
		return c.events.sendNotes([]string{LossWarning})
	}
	c.report.Losses = losses
	return c.confirm(losses)
}

// collectDamage records the losses of the salvaged Raft groups, once it is known where each slot comes from.
func (c *coordinator) collectDamage() {
	for i := range c.surveys {
		damage, g := c.surveys[i].Damage, groupAt(i)
		if damage == nil {
			continue
		}
		losses := damage.lossesIn(func(s shard.Slot) bool {
			from := &c.claims[s].Holder
			isOwnPiece := slices.ContainsFunc(c.surveys[i].Copies, func(one SlotCopy) bool { return one.Holder == *from && one.Slots.Has(s) })
			return from.Group == g || isOwnPiece
		})
		// If a slot comes from the moment at which another group handed it over, its later writes may have been in the damaged group.
		for _, loss := range damage.lossesIn(func(s shard.Slot) bool { return c.claims[s].Group != g && c.claims[s].Until != 0 }) {
			loss.After = cmp.Or(loss.After, damage.Since)
			losses = append(losses, loss)
		}
		if len(losses) == 0 {
			c.report.Notes = append(c.report.Notes, damage.detourNote(g))
		}
		for _, loss := range losses {
			c.lostSlots = c.lostSlots.Union(loss.Slots.SlotSet)
		}
		c.report.Losses = append(c.report.Losses, losses...)
	}
}

// confirmLosses shows the losses of the salvaged Raft groups, and stops unless they are accepted.
func (c *coordinator) confirmLosses(ctx context.Context) error {
	if err := c.checkBackupWasRightChoice(); err != nil {
		return err
	}
	if err := c.nameMembers(ctx); err != nil {
		return err
	}
	return c.confirm(c.report.Losses)
}

// checkBackupWasRightChoice stops a recovery that has preferred a damaged backup to a surviving replica, which may lack less.
func (c *coordinator) checkBackupWasRightChoice() error {
	for _, loss := range c.report.Losses {
		if last, survives := c.plan.From.Superseded[loss.Group]; survives && loss.After.Before(last) {
			return refusal(chat.Corrupt, "the backup of Raft group %d is damaged (%s), and a replica of that group has survived that lacks less.\n"+
				"To use that replica, start the recovery over, either without --backup or after chatnode backup verify has marked the damage",
				loss.Group, strings.Join(loss.Causes, "; "))
		}
	}
	return nil
}

// nameMembers adds to the losses the users who are known only as members of conversations in the other Raft groups.
func (c *coordinator) nameMembers(ctx context.Context) error {
	results, err := c.eachGroup(ctx, func(i int) (step, uint64) {
		if isLoaded := len(c.history[i]) > 0 && c.surveys[i].Damage == nil; !isLoaded {
			return nil, 0
		}
		return orphansStep{&c.lostSlots}, 0
	})
	for i := range results {
		for _, register := range results[i].Change.Routed {
			name, _, _ := fsm.KeyOf(register.Command)
			c.nameMember(chat.UserID(name), register.Slot)
		}
	}
	return err
}

func (c *coordinator) nameMember(u chat.UserID, slot shard.Slot) {
	for i := range c.report.Losses {
		loss := &c.report.Losses[i]
		_, isNamed := slices.BinarySearch(loss.Affected.Users, u)
		switch {
		case !loss.Slots.Has(slot), isNamed:
		case loss.After.IsZero():
			loss.Affected.addUser(u)
		default:
			loss.AtRisk.addUser(u)
		}
	}
}

// confirm shows losses to the operator, and returns an error unless they are accepted.
func (c *coordinator) confirm(losses []Loss) error {
	if len(losses) == 0 {
		return nil
	}
	if err := c.showLosses(losses); err != nil {
		return err
	}
	if c.recordedLoss && !c.acceptLoss {
		return chat.Plain(op, chat.Corrupt, "an earlier run of this command has accepted the losses listed above: "+
			"add --accept-loss to go on, or --start-over if the backup has been repaired since", nil)
	}
	return CheckConsent(losses, c.acceptLoss)
}
