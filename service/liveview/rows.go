package liveview

import (
	"context"
	"encoding/json"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/wire"
)

const pageRows = 100

// listRequest returns a request for whole rows. A filtered list has those even in its updates, and this filter selects everything.
func listRequest() *wire.FeedRequest {
	return &wire.FeedRequest{Filter: new(wire.FeedFilter), Last: true, Limit: pageRows}
}

// OlderRows returns the page of a conversation list that precedes a floor.
func (s *Service) OlderRows(ctx context.Context, who *auth.Principal, floor int64) (Event, error) {
	f, err := s.fetchRows(ctx, who, convlist.PlaceBefore(floor))
	if err != nil {
		return Event{}, err
	}
	rows, pageFloor, err := s.pageOfRows(ctx, who, f)
	if err != nil {
		return Event{}, err
	}
	e := Event{Floor: pageFloor}
	addRows(&e, who.User, rows)
	e.Put = s.people.find(ctx, who, usersOfRows(who.User, rows), nameAgeInRequest).appendItems(e.Put)
	return e, nil
}

// fetchRows reads a page without following it. It must be complete, because nothing would bring its missing rows later.
func (s *Service) fetchRows(ctx context.Context, who *auth.Principal, place string) (wire.Feed, error) {
	req := listRequest()
	req.Place = place
	rep, err := convlist.Fetch(ctx, s.deps.Backend, who, req)
	if err != nil {
		return wire.Feed{}, err
	}
	if rep.Feed.Partial {
		return wire.Feed{}, chat.E("live", chat.Unavailable, "a part of the conversation list is unavailable; try again", nil)
	}
	return rep.Feed, nil
}

// pageOfRows returns the rows and the floor of a page. The next page may have more rows with the time of the last one, so the floor is just
// above that time. If that would leave nothing to show, the page is extended.
func (s *Service) pageOfRows(ctx context.Context, who *auth.Principal, f wire.Feed) (rows []wire.FeedRow, floor uint64, err error) {
	rows = f.Rows
	for f.Before != "" && haveOneTime(rows) {
		if f, err = s.fetchRows(ctx, who, f.Before); err != nil {
			return nil, 0, err
		}
		rows = append(rows, f.Rows...)
	}
	if f.Before != "" {
		floor = uint64(rows[len(rows)-1].TimeMS) + 1
	}
	return rows, floor, nil
}

// haveOneTime reports whether sorted rows, if there are any, all have the same time.
func haveOneTime(rows []wire.FeedRow) bool {
	return len(rows) == 0 || rows[0].TimeMS == rows[len(rows)-1].TimeMS
}

func isRemoved(row *wire.FeedRow) bool { return row.Deleted || row.Excluded }

// addRows adds the rows of the user `me` to an event.
func addRows(e *Event, me chat.UserID, rows []wire.FeedRow) {
	for i := range rows {
		if row := &rows[i]; isRemoved(row) {
			e.Drop = append(e.Drop, rowKey(row))
		} else {
			e.Put = append(e.Put, renderRow(row, me))
		}
	}
}

// usersOfRows returns the users whose names a client needs to show the rows of the user `me`.
func usersOfRows(me chat.UserID, rows []wire.FeedRow) (users []chat.UserID) {
	for i := range rows {
		row := &rows[i]
		if isRemoved(row) {
			continue
		}
		users = append(users, row.Others...)
		if peer := chat.DirectPeer(row.Conv, me); peer != "" {
			users = append(users, peer)
		}
		if row.Last != nil {
			users = append(users, row.Last.Sender)
		}
	}
	return users
}

func rowKey(row *wire.FeedRow) string { return "conversation:" + string(row.Conv) }

type conversationItem struct {
	header
	Peer chat.UserID     `json:"peer,omitempty"`
	Row  json.RawMessage `json:"row"`
}

func renderRow(row *wire.FeedRow, me chat.UserID) []byte {
	h := header{Type: "conversation", Key: rowKey(row), Version: row.Version, Position: uint64(row.TimeMS)}
	return encode(conversationItem{h, chat.DirectPeer(row.Conv, me), wire.AppendFeedRow(nil, row)})
}
