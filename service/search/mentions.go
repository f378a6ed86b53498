package search

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// readMentionsMax limits how many stored mentions of a user one request reads. Mentions that are skipped because the user may no longer see
// the message count toward the limit.
const readMentionsMax = 1000

// findMentions returns the most recent messages that mention the user and that the user may read.
func findMentions(v reads.FeedView, g shard.GroupID, q Query) (f Found, err error) {
	list, err := reads.ReadMentions(v, uint32(g), q.User, q.Conv, rows.Mention(q.Behind), readMentionsMax)
	if err != nil {
		return f, err
	}
	for i, m := range list {
		if q.Conv != m.Conv && (q.Conv != "" || chat.IsPrivate(m.Conv)) {
			continue
		}
		texts, err := reads.OpenTexts(v, uint32(g), m.Conv, q.User)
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
			f.Next = Place(m)
			return f, nil
		}
	}
	if len(list) == readMentionsMax {
		f.Next = Place(list[len(list)-1])
	}
	return f, nil
}
