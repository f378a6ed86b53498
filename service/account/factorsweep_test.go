package account_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard/leaderjob"
	"github.com/chatnode/chatnode/wire/twofactor"
)

func TestSecondFactorPolicyEndsSessionsThatNeverRefresh(t *testing.T) {
	withFactor(t, func(ctx context.Context, p *protected) {
		const members = 150 // more than one step
		name := func(i int) chat.UserID { return chat.UserID(fmt.Sprint("user", i)) }
		for i := range members {
			p.propose(user.Register{User: name(i), Password: "hash"})
			p.propose(user.OpenSession{User: name(i), Device: "phone", Was: "hash"})
			p.propose(user.SetTarget{User: name(i), Device: "phone", Target: []byte("{}")})
		}
		p.singleSignOn("corp:sue")
		p.ok(errorOf(p.AddKey(ctx, "bot", "", 0)))

		p.propose(user.OpenSession{User: name(0), Device: "laptop", Was: "hash"})
		for policy, want := range map[string]int{twofactor.RequireOff: 0, twofactor.RequireAdmins: 0, twofactor.RequireEveryone: members} {
			if got, err := p.CountSignedOutBy(ctx, twofactor.Policy{Require: policy}); err != nil || got != want {
				p.t.Errorf("the policy %s would sign out %d users, want %d: %v", policy, got, want, err)
			}
		}
		p.propose(user.EndSession{User: name(0), Device: "laptop"})

		job := p.FactorPolicyJob(leaderjob.Host{View: p.store.View})
		sweepLeaves := func(want int) {
			p.t.Helper()
			for more := true; more; {
				var err error
				more, err = job.Step(ctx, 1)
				p.ok(err)
			}
			view, _ := p.store.View(1)
			sessions, subscriptions := 0, 0
			for i := range members {
				own, err := p.Sessions(ctx, name(i))
				p.ok(err)
				targets, err := user.ReadTargets(view, 1, name(i))
				p.ok(err)
				sessions, subscriptions = sessions+len(own), subscriptions+len(targets)
			}
			if sessions != want || subscriptions != want {
				p.t.Errorf("%d sessions and %d push subscriptions remain, want %d", sessions, subscriptions, want)
			}
		}
		sweepLeaves(members)
		p.require(twofactor.RequireAdmins)
		sweepLeaves(members)
		p.ok(p.SetRoles(ctx, name(0), auth.RoleBackup))
		sweepLeaves(members - 1)

		p.require(twofactor.RequireEveryone)
		p.ok(errorOf(p.FactorPolicy(ctx)))
		p.propose(user.SetFactorPolicy{}) // another process lifts the policy that this one has cached
		sweepLeaves(members - 1)

		p.require(twofactor.RequireEveryone)
		sweepLeaves(0)
		for _, u := range []chat.UserID{"ann", "corp:sue", "bot"} {
			if own, err := p.Sessions(ctx, u); err != nil || len(own) != 1 {
				p.t.Errorf("%s has %d sessions, want 1: %v", u, len(own), err)
			}
		}
	})
}
