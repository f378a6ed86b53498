package writes

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/guest"
	"github.com/chatnode/chatnode/shard/router"
)

// successionWait allows for an election during the reads.
const successionWait = 10 * time.Second

// Succession is how a conversation gets a new owner if the application removes its last one. At feature levels 5 and 6, the state machine
// chooses, so both fields are empty.
type Succession struct {
	Successor chat.UserID // from feature level 7: for the command that removes the owner
	Promotion fsm.Command // at feature level 4: to propose after that command
}

// PlanSuccession prepares for member changes that the application is about to propose.
func PlanSuccession(ctx context.Context, r router.Reader, level fsm.Level, id chat.ConvID, by chat.UserID, changes ...chat.Change) (Succession, error) {
	if len(changes) == 0 || changes[0].Role != chat.NoRole || level < fsm.Level7 && (level != fsm.Level4 || chat.IsPrivate(id)) {
		return Succession{}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, successionWait)
	defer cancel()
	successor, err := findSuccessor(ctx, r, level, id, changes)
	switch {
	case err != nil && chat.CodeOf(err) != chat.NotFound: // the state machine rejects an unknown conversation itself
		return Succession{}, chat.E("members", chat.Unavailable, "the conversation's owners cannot be looked up right now; try again", err)
	case successor == "" || level >= fsm.Level7:
		return Succession{Successor: successor}, nil
	}
	return Succession{Promotion: conv.ChangeMembers{
		Conv: id, Actor: by, Device: conv.SuccessionDevice, ClientID: chat.ClientID(uuid.New()), Changes: []chat.Change{{User: successor, Role: chat.Owner}},
	}}, nil
}

func findSuccessor(ctx context.Context, r router.Reader, level fsm.Level, id chat.ConvID, changes []chat.Change) (chat.UserID, error) {
	leaves := func(m chat.Member) bool { return slices.Contains(changes, chat.Change{User: m.User}) }
	owners, err := router.Ask(ctx, r, reads.RankingQuery{Conv: id, MinRole: chat.Owner})
	if err != nil || !slices.ContainsFunc(owners, leaves) {
		return "", err
	}
	othersStay := len(slices.DeleteFunc(owners, leaves)) > 0
	page, err := router.Ask(ctx, r, reads.Query{Conv: id, User: reads.App, Mode: reads.Before, Seq: 2})
	if err != nil || len(page.Entries) == 1 && page.Entries[0].Device == chat.AppDevice || othersStay && level == fsm.Level4 {
		return "", err
	}
	ranking, err := router.Ask(ctx, r, reads.RankingQuery{Conv: id})
	if err != nil {
		return "", err
	}
	c, err := guest.FindCandidates(ctx, r, slices.DeleteFunc(ranking, func(m chat.Member) bool { return m.Role == chat.Owner || leaves(m) }))
	if othersStay { // the state machine needs the successor only if they are leaving at the same time
		err = nil
	}
	return c.Successor(), err
}
