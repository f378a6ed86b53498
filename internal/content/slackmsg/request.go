package slackmsg

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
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
	Actions   any `json:"actions"`

	// Scripts that were written for chatnode's own API use the fields of its messages.
	Mentions any `json:"mentions"`
	Everyone any `json:"everyone"`
	Buttons  any `json:"buttons"`
	Poll     any `json:"poll"`

	Omitted []string `json:"-"` // names the parts of the request that the caller could not deliver
}

// request is the state of the conversion of a [Request].
type request struct {
	members   Members // has an entry for each name that was looked up, which is empty unless it names a member
	omitted   []string
	unreached []string      // the mentions that notify nobody
	words     []chat.UserID // see [request.addWord]
}

// Members maps a name in a mention to the member whom it identifies. The name is a user ID of chatnode or of Slack.
type Members map[chat.UserID]chat.UserID

// Audience answers questions about the conversation to which a [Request] is posted.
type Audience struct {
	// Resolve receives the sorted names of everything that may be a mention.
	Resolve func(names []chat.UserID) (Members, error)
	// Unreached returns those of the mentions that notify nobody, and those of the words that name a user outside the conversation.
	Unreached func(mentions, words []chat.UserID) []chat.UserID
}

// Convert converts the request. If it contains mentions, Convert calls each function of the audience once.
func (r *Request) Convert(audience Audience) (Result, error) {
	members := Members{}
	d := r.parse(members)
	if len(members) == 0 {
		return d.writeWithNotes(), nil
	}
	found, err := audience.Resolve(slices.Sorted(maps.Keys(members)))
	if err != nil {
		return Result{}, err
	}
	for name, user := range found {
		members[name], members[user] = user, user
	}
	d = r.parse(members)
	for _, name := range audience.Unreached(d.result.Mentions, d.request.words) {
		d.request.unreached = append(d.request.unreached, string(name))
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
		"actions": r.Actions,
	})
	d.gap = true
	d.addMarkdown(obj(r.Props)["card"])
	d.addOwnFields(r)
	return d
}

// addOwnFields adds the fields of chatnode's own messages. A webhook receives nothing, so buttons would promise an action that no one
// takes, and no one could close its poll. Their texts are shown instead.
func (d *document) addOwnFields(r *Request) {
	for _, name := range appendItems(nil, r.Mentions) {
		if name, _ := name.(string); name != "" {
			d.mentionMember(strings.TrimPrefix(name, "@"), "")
		}
	}
	d.broadcast(oneLine(r.Everyone))

	var buttons []object
	for _, b := range objects(r.Buttons) {
		label := cmp.Or(oneLine(b["label"]), oneLine(b["text"]))
		buttons = append(buttons, object{"type": "button", "url": b["url"], "text": object{"type": "plain_text", "text": label}})
		if oneLine(b["url"]) == "" {
			d.omit("buttons (send them as a bot)")
		}
	}
	d.gap = true
	d.addLine(d.joinElements(buttons, separator))

	for _, option := range array(obj(r.Poll)["options"]) {
		d.addLine([]span{{text: "• " + oneLine(option)}})
		d.omit("poll (send it as a bot)")
	}
}

// omit records content that cannot be shown.
func (d *document) omit(what string) {
	d.losses++
	if d.request != nil {
		d.request.omitted = append(d.request.omitted, what)
	}
}

const unreachedTitle = "Not notified"

var unreachedNote = regexp.MustCompile(`\n\n\[` + unreachedTitle + `: .*\]`)

// SameContent reports whether two converted texts are equal, apart from their notes about who was not notified.
func SameContent(a, b string) bool {
	return unreachedNote.ReplaceAllString(a, "") == unreachedNote.ReplaceAllString(b, "")
}

// writeWithNotes writes the document, followed by a note about each kind of content that could not be delivered.
func (d *document) writeWithNotes() Result {
	notes := listNote("Cannot be shown", d.request.omitted) + listNote(unreachedTitle, d.request.unreached)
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
