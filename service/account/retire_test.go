package account_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

func TestRetirementJobRevokesLinksOfDisabledUsers(t *testing.T) {
	h := openAt(t, fsm.Level5, account.Invite) // later levels refuse the link even before the job has run
	for _, name := range []string{"root", "ann", "bob"} {
		if _, err := h.Add(t.Context(), name, "", nil); err != nil {
			t.Fatal(err)
		}
	}
	links := map[chat.UserID]account.Link{"ann": h.invite("tea", "ann", 1, 0), "bob": h.invite("coffee", "bob", 1, 0)}
	if err := h.Disable(t.Context(), "ann", true); err != nil {
		t.Fatal(err)
	}
	job := h.RetirementJob()
	for _, stepped := range []bool{false, true} {
		if stepped {
			if more, err := job.Step(t.Context(), 1); err != nil || more {
				t.Fatalf("Step = %v, %v, want false, nil", more, err)
			}
		}
		for by, link := range links {
			offer, err := h.Offer(t.Context(), link, "a")
			if works := err == nil && !offer.Ended; works == (stepped && by == "ann") {
				t.Errorf("job has run: %v; Offer for the link of %s = %+v, %v", stepped, by, offer, err)
			}
		}
	}
}

func TestRetirementJobListsDisabledUsersOncePerRound(t *testing.T) {
	const disabled = 400
	h := open(t, account.Open)
	for i := range disabled {
		u := chat.UserID(fmt.Sprint("u", i))
		h.propose(user.Register{User: u})
		h.propose(user.ChangeAccount{User: u, Mask: user.Disabled, Flags: user.Disabled})
	}
	job, before, steps := h.RetirementJob(), h.store.RowsRead(), 0
	for more := true; more; steps++ {
		var err error
		if more, err = job.Step(t.Context(), 1); err != nil {
			t.Fatal(err)
		}
	}
	if rows := h.store.RowsRead() - before; steps < 10 || rows > 4*disabled {
		t.Errorf("checking %d disabled users took %d steps and read %d rows", disabled, steps, rows)
	}
}
