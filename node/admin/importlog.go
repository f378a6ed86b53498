package admin

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire/imports"
)

func (a *admin) listImports(r *http.Request) (any, error) {
	after, err := placeCursor(r, opImport, "after")
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), importTimeout)
	defer cancel()
	q := reads.ImportsQuery{ConversationsQuery: reads.ConversationsQuery{After: after, Limit: reads.ConversationsMax}}
	parts, err := router.AskAll(ctx, a.Router, q, importTimeout)
	if err != nil {
		return nil, err
	}
	page := q.Merge(parts)
	list := imports.List{Conversations: []imports.Conversation{}, Next: hex.EncodeToString([]byte(page.Next))}
	for _, c := range page.List {
		list.Conversations = append(list.Conversations, imports.Conversation{Conv: c.Conv, Source: c.Source, Deleted: c.Kind == 0})
	}
	return list, nil
}

// importLog serves a page of a conversation's log. It bypasses [asJSON], which would parse and compress the page at more than the cost of
// reading it.
func (a *admin) importLog(w http.ResponseWriter, r *http.Request) error {
	id, _, err := a.importedConv(r)
	if err != nil {
		return err
	}
	after, err := number(r, "after", 0)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), importTimeout)
	defer cancel()
	page, err := router.Ask(ctx, a.Router, reads.ImportLogQuery{Conv: id, After: chat.Seq(after), NowMS: a.Clock.Now().UnixMilli()})
	if err != nil {
		return err
	}
	if after == 0 {
		if page, err = a.addBans(ctx, id, page); err != nil {
			return err
		}
		rec := recordOf(r)
		rec.Action += "/get"
		a.record(r.Context(), rec)
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(len(page)))
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write(page) // fails only when the client is gone
	return nil
}

// addBans adds [imports.Log.Banned] to an encoded page. The bans are read separately, because they may not fit into one message between nodes.
func (a *admin) addBans(ctx context.Context, id chat.ConvID, page []byte) ([]byte, error) {
	var banned []chat.UserID
	q := reads.RestrictionsQuery{Conv: id, User: reads.App, NowMS: a.Clock.Now().UnixMilli()}
	for {
		restrictions, err := router.Ask(ctx, a.Router, q)
		if err != nil {
			return nil, err
		}
		for _, r := range restrictions.List {
			if r.Banned {
				banned = append(banned, r.User)
			}
		}
		if q.After = restrictions.Next; q.After == "" {
			break
		}
	}
	if banned == nil {
		return page, nil
	}
	list, err := json.Marshal(banned)
	return fmt.Appendf(page[:len(page)-1], `,"banned":%s}`, list), err
}
