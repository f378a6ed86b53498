package mattermost

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-json"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/content/customemoji"
	"github.com/chatnode/chatnode/internal/content/emoji"
	"github.com/chatnode/chatnode/internal/content/slackmsg"
)

var missingFile = source.Omitted("attachments", "not in the export")

// post is a post or a reply.
type post struct {
	Team     string         `json:"team"`
	Channel  string         `json:"channel"`
	Members  []string       `json:"channel_members"`
	User     string         `json:"user"`
	Type     string         `json:"type"`
	Message  string         `json:"message"`
	CreateAt source.Decimal `json:"create_at"`
	EditAt   source.Decimal `json:"edit_at"`
	Pinned   bool           `json:"is_pinned"`
	SavedBy  []string       `json:"flagged_by"`
	Replies  []*post        `json:"replies"`
	Props    struct {
		FromWebhook      any    `json:"from_webhook"`
		OverrideUsername string `json:"override_username"`
		WebhookName      string `json:"webhook_display_name"`
		Cards            []card `json:"attachments"`
	}
	Reactions []struct {
		User     string         `json:"user"`
		Name     string         `json:"emoji_name"`
		CreateAt source.Decimal `json:"create_at"`
	}
	Attachments []struct{ Path string }
}

// card is a message attachment of an integration. It has the fields of Slack's attachments, but contains Markdown.
type card struct {
	Fallback  string `json:"fallback"`
	Pretext   string `json:"pretext"`
	Author    string `json:"author_name"`
	Title     string `json:"title"`
	TitleLink string `json:"title_link"`
	Text      string `json:"text"`
	Image     string `json:"image_url"`
	Footer    string `json:"footer"`
	Fields    []struct {
		Title string
		Value any
	}
}

func (c *card) markdown() string {
	title := c.Title
	if title != "" && c.TitleLink != "" {
		title = "[" + title + "](" + c.TitleLink + ")"
	}
	lines := []string{c.Pretext, c.Author, title, c.Text}
	for _, f := range c.Fields {
		switch v := f.Value.(type) {
		case nil:
			f.Value = ""
		case float64: // fmt would use an exponent for a million
			f.Value = strconv.FormatFloat(v, 'f', -1, 64)
		}
		lines = append(lines, source.Join(": ", f.Title, fmt.Sprint(f.Value)))
	}
	return cmp.Or(source.Join("\n", append(lines, c.Image, c.Footer)...), c.Fallback)
}

// thread returns the post and its replies.
func (p *post) thread() []*post {
	return slices.DeleteFunc(append([]*post{p}, p.Replies...), func(p *post) bool { return p == nil })
}

// read converts the posts of a conversation.
func (x *export) read(c *conversation, t *source.Tally) ([]source.Message, error) {
	list, editAt := make([]source.Message, 0, c.Records), make([]source.Decimal, 0, c.Records)
	err := x.posts.backward(c.last, func(text []byte) {
		var l line
		_ = json.Unmarshal(text, &l) // Open has validated the line
		if c.Kind != chat.Channel {
			l.Post = l.DirectPost
		}
		root := int64(len(list) + 1) // posts have no IDs
		for i, p := range slices.Backward(l.Post.thread()) {
			m := x.convert(p)
			if i == 0 {
				m.ID = root
			} else {
				m.Parent = root
			}
			list, editAt = append(list, m), append(editAt, p.EditAt)
		}
	})
	slices.Reverse(list)
	if x.parts > 1 && err == nil {
		slices.Reverse(editAt)
		list = latestVersions(list, editAt)
		t.Add(duplicate, c.Records-len(list), c.Name)
	}
	return list, err
}

func (x *export) convert(p *post) source.Message {
	m := source.Message{
		TimeUS: int64(p.CreateAt) / 1000, Author: x.author(p), Text: p.Message, ContentType: "text/markdown",
		Pinned: p.Pinned, Edited: p.EditAt != 0, Notice: strings.HasPrefix(p.Type, "system_"),
	}
	for i := range p.Props.Cards {
		m.Text = source.Join("\n\n", m.Text, p.Props.Cards[i].markdown())
	}
	if strings.Count(m.Text, ":") > 1 {
		m.Text = emoji.ExpandWith(m.Text, x.emojiText)
	}
	if strings.Contains(m.Text, "@") {
		m.Text, m.Mentions = x.mentions(m.Text, false)
	}
	for _, r := range p.Reactions {
		m.Reactions = append(m.Reactions, source.Reaction{User: x.user(r.User), Name: skinTones.Replace(r.Name)})
	}
	for _, a := range p.Attachments {
		name, _ := archive.Clean(a.Path) // Open has validated the path
		m.Files = append(m.Files, source.File{Name: path.Base(name), Missing: missingFile, Content: x.findFile(a.Path)})
	}
	return m
}

// emojiText returns a standard emoji, or the shortcode of a custom one in the spelling that clients recognize.
func (x *export) emojiText(name string) (string, bool) {
	if sign, ok := slackmsg.Emoji(skinTones.Replace(name)); ok {
		return sign, true
	}
	name = customemoji.Normalize(name)
	return ":" + name + ":", x.emoji[name]
}

// skinTones converts the suffixes of emoji names to Slack's spelling.
var skinTones = strings.NewReplacer(
	"_medium_light_skin_tone", "::skin-tone-3", "_medium_dark_skin_tone", "::skin-tone-5",
	"_light_skin_tone", "::skin-tone-2", "_medium_skin_tone", "::skin-tone-4", "_dark_skin_tone", "::skin-tone-6",
)

// mentions replaces each mentioned username with the user's account, and returns the mentioned accounts.
func (x *export) mentions(text string, onlyDeleted bool) (string, []chat.UserID) {
	var out strings.Builder
	var users []chat.UserID
	end := 0
	for _, m := range client.FindMentions(text) {
		u := x.users[strings.ToLower(strings.TrimLeft(text[m.From:m.To], "@＠"))]
		if u == nil || onlyDeleted && !u.Deleted {
			continue
		}
		out.WriteString(text[end:m.From] + "@")
		end = m.To
		if u.Deleted {
			out.WriteString(source.DeletedName)
			continue
		}
		out.WriteString(string(u.Account))
		if len(users) < chat.MentionsMax && !slices.Contains(users, u.Account) {
			users = append(users, u.Account)
		}
	}
	return out.String() + text[end:], users
}
