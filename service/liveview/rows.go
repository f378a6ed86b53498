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
	return s.pageOfRows(ctx, who, f)
}

// fetchRows reads a later page. It must be complete, because nothing would bring its missing rows later.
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

// pageOfRows converts a page to an event. The next page may have more rows with the time of the last one, so the floor is just above that
// time. If that would leave nothing to show, the page is extended.
func (s *Service) pageOfRows(ctx context.Context, who *auth.Principal, f wire.Feed) (e Event, err error) {
	rows := f.Rows
	for f.Before != "" && haveOneTime(rows) {
		if f, err = s.fetchRows(ctx, who, f.Before); err != nil {
			return Event{}, err
		}
		rows = append(rows, f.Rows...)
	}
	if f.Before != "" {
		e.Floor = uint64(rows[len(rows)-1].TimeMS) + 1
	}
	s.addRows(ctx, who, rows, &e)
	return e, nil
}

// haveOneTime reports whether sorted rows, if there are any, all have the same time.
func haveOneTime(rows []wire.FeedRow) bool {
	return len(rows) == 0 || rows[0].TimeMS == rows[len(rows)-1].TimeMS
}

// addRows adds rows to an event, with the users whom they name.
func (s *Service) addRows(ctx context.Context, who *auth.Principal, rows []wire.FeedRow, e *Event) {
	var users []chat.UserID
	for i := range rows {
		row := &rows[i]
		if row.Deleted || row.Excluded {
			e.Drop = append(e.Drop, rowKey(row))
			continue
		}
		e.Put = append(e.Put, renderRow(row, who.User))
		users = append(users, row.Others...)
		if peer := chat.DirectPeer(row.Conv, who.User); peer != "" {
			users = append(users, peer)
		}
		if row.Last != nil {
			users = append(users, row.Last.Sender)
		}
	}
	e.Put = append(e.Put, s.people.find(ctx, who, users).items()...)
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
