package search

import (
	"slices"
	"sort"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// readMentionsMax limits how many stored mentions of a user are read at a time. Mentions that are skipped because the user may no longer see
// the message count toward the limit.
const readMentionsMax = 1000

// findMentions returns the most recent messages that mention the user and that the user may read.
func (x *Index) findMentions(v reads.FeedView, g shard.GroupID, q Query) (f Found, err error) {
	list, next, err := x.readMentions(v, g, &q)
	if err != nil {
		return f, err
	}
	for i, m := range list {
		if q.Conv != m.Conv && (q.Conv != "" || chat.IsPrivate(m.Conv)) {
			continue
		}
		texts, err := q.openTexts(v, g, m.Conv)
		if chat.CodeOf(err) == chat.NotFound { // the conversation was deleted
			continue
		}
		if err != nil {
			return f, err
		}
		err = texts.Descend(rows.Interval{From: m.Seq, To: m.Seq}, func(t *reads.Text) (bool, error) {
			if string(t.Sender) == string(q.User) { // skip the user's own @all
				return false, nil
			}
			card := texts.Card()
			text, _ := excerpt(t.Text, nil)
			f.Hits = append(f.Hits, chat.Hit{
				Conv: m.Conv, Kind: card.Kind, Title: card.Title, Seq: m.Seq, TimeMS: m.TimeMS, Sender: chat.UserID(t.Sender), Text: text,
				OriginalTimeMS: t.OriginalTimeMS(),
			})
			return false, nil
		})
		if err != nil {
			return f, err
		}
		if len(f.Hits) == q.Limit && i+1 < len(list) {
			f.Next = m
			return f, nil
		}
	}
	f.Next = next
	return f, nil
}

// readMentions returns the positions of a user's mentions after the query's cursor, and the cursor for further ones. Mentions are stored by
// the times of their entries. That of a late message can be stored before the cursor, so each request starts with the most recent one.
func (x *Index) readMentions(v reads.FeedView, g shard.GroupID, q *Query) (list []Place, next Place, err error) {
	late := map[chat.ConvID][]span{}
	for {
		stored, err := reads.ReadMentions(v, uint32(g), q.User, q.Conv, rows.Mention(next), readMentionsMax)
		if err != nil {
			return nil, next, err
		}
		for _, m := range stored {
			spans, known := late[m.Conv]
			if !known {
				spans, err = x.lateSpans(v, g, reads.PlaceOf(m.Conv))
				late[m.Conv] = spans
			}
			if len(spans) > 0 && spans[0].From <= m.Seq && m.Seq <= spans[len(spans)-1].To {
				prefix := rows.PrefixOf(uint32(g), m.Conv)
				err = rows.ScanEntries(v, &prefix, m.Seq, m.Seq, false, func(e *rows.Stored) (bool, error) {
					m.TimeMS = min(m.TimeMS, writtenMS(e))
					return false, nil
				})
			}
			if err != nil {
				return nil, next, err
			}
			if q.Behind == (Place{}) || q.Behind.Compare(Place(m)) < 0 {
				list = append(list, Place(m))
			}
		}
		slices.SortFunc(list, Place.Compare)
		if len(stored) < readMentionsMax {
			return list, Place{}, nil
		}
		next = Place(stored[len(stored)-1])
		if final := sort.Search(len(list), func(i int) bool { return list[i].Compare(next) > 0 }); final >= q.Limit {
			return list[:final], next, nil
		}
	}
}
