package slackmsg

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// Request is a message that a tool sends to an incoming webhook. Unlike in an export, its mentions name chatnode users, and no summary
// can report what was left out, so the message itself does.
type Request struct {
	Message
	MarkdownText any `json:"markdown_text"`
	LinkNames    any `json:"link_names"`
	Parse        any `json:"parse"`
	Props        any `json:"props"` // from tools that were written for Mattermost

	// Older scripts put the fields of one attachment next to the text.
	Pretext   any `json:"pretext"`
	Title     any `json:"title"`
	TitleLink any `json:"title_link"`
	Fields    any `json:"fields"`
	ImageURL  any `json:"image_url"`
	Footer    any `json:"footer"`
	Color     any `json:"color"`

	Omitted []string `json:"-"` // names the parts of the request that the caller could not deliver
}

// request is the state of the conversion of a [Request].
type request struct {
	members   Members // has an entry for each name that was looked up, which is empty unless it names a member
	omitted   []string
	unreached []string // the mentioned Slack users and user groups that are not members
}

// Members maps a name in a mention to the member whom it identifies. The name is a user ID of chatnode or of Slack.
type Members map[chat.UserID]chat.UserID

// Convert converts the request. If it contains mentions, Convert calls resolve once with their sorted names.
func (r *Request) Convert(resolve func(names []chat.UserID) (Members, error)) (Result, error) {
	members := Members{}
	d := r.parse(members)
	if len(members) > 0 {
		found, err := resolve(slices.Sorted(maps.Keys(members)))
		if err != nil {
			return Result{}, err
		}
		for name, user := range found {
			members[name], members[user] = user, user
		}
		d = r.parse(members)
	}
	return d.writeWithNotes(), nil
}

func (r *Request) parse(members Members) *document {
	d := &document{request: &request{members: members, omitted: slices.Clone(r.Omitted)}}
	d.linkNames = enabled(r.LinkNames) || strings.EqualFold(oneLine(r.Parse), "full")
	m := r.Message
	m.Mrkdwn = str(m.Mrkdwn) == "" || enabled(m.Mrkdwn)
	if len(objects(m.Attachments)) == 0 {
		m.Attachments = obj(r.Props)["attachments"]
	}
	if str(r.MarkdownText) != "" {
		m.Blocks = []any{object{"type": "markdown", "text": r.MarkdownText}, object{"type": "container", "child_blocks": m.Blocks}}
		d.losses++ // Slack does not allow a text next to it, so that text is not a mere fallback
	}
	d.addMessage(m)
	d.addAttachment(object{
		"pretext": r.Pretext, "title": r.Title, "title_link": r.TitleLink, "fields": r.Fields, "image_url": r.ImageURL, "footer": r.Footer, "color": r.Color,
	})
	d.gap = true
	d.addMarkdown(obj(r.Props)["card"])
	return d
}

// omit records content that cannot be shown.
func (d *document) omit(what string) {
	d.losses++
	if d.request != nil {
		d.request.omitted = append(d.request.omitted, what)
	}
}

// writeWithNotes writes the document, followed by a note about each kind of content that could not be delivered.
func (d *document) writeWithNotes() Result {
	notes := listNote("Cannot be shown", d.request.omitted) + listNote("Not notified", d.request.unreached)
	if len(d.result.Mentions) > chat.MentionsMax {
		d.result.Mentions = d.result.Mentions[:chat.MentionsMax]
		notes += fmt.Sprintf("\n\n[Only the first %d mentioned members were notified.]", chat.MentionsMax)
	}
	r := d.write(chat.TextRunesMax - utf8.RuneCountInString(notes))
	if r.Truncated {
		notes += "\n\n[This message was too large and has been cut off.]"
		r = d.write(chat.TextRunesMax - utf8.RuneCountInString(notes))
	}
	if r.Text != "" {
		r.Text += notes
	}
	return r
}

// listNote returns a paragraph that lists the distinct items, or "" if there are none.
func listNote(title string, items []string) string {
	const listRunesMax = 300
	if len(items) == 0 {
		return ""
	}
	slices.Sort(items)
	list, _ := truncate(oneLine(strings.Join(slices.Compact(items), ", ")), listRunesMax)
	return "\n\n[" + title + ": " + list + "]"
}
