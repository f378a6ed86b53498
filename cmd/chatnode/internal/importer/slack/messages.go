package slack

import (
	"cmp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/content/slackmsg"
)

var (
	changedExport = source.Omitted("messages", "added to the export during the import")
	truncated     = source.Changed("messages", "too long; shortened")
	unlistedReact = source.Omitted("reactions", "their users are not listed in the export")
	deletedFile   = source.Omitted("attachments", "deleted in Slack")
	hiddenFile    = source.Omitted("attachments", "hidden by the limits of Slack's free plan")
	noFileLink    = source.Omitted("attachments", "the export has no link to them")
	externalFile  = source.Changed("attachments", "stored by other services; imported as links")
)

// noticeSubtypes lists the subtypes that Slack itself writes, besides those that start with "channel_" or "group_". Messages of all
// other subtypes are imported, including subtypes that Slack adds later.
var noticeSubtypes = []string{"bot_add", "bot_remove", "bot_enable", "bot_disable", "pinned_item", "unpinned_item", "joiner_notification"}

// message is an element of a daily file.
type message struct {
	authorship
	slackmsg.Message
	revisionFields
	Subtype   string         `json:"subtype"`
	TS        source.Decimal `json:"ts"`
	ThreadTS  source.Decimal `json:"thread_ts"`
	Edited    edit           `json:"edited"`
	Reactions []reaction     `json:"reactions"`
	Files     []file         `json:"files"`
	File      *file          `json:"file"` // until 2018
	PinnedTo  []string       `json:"pinned_to"`
	PinInfo   pinInfo        `json:"pinned_info"`
	Root      *message       `json:"root"` // in a reply that also appears in the channel
}

type edit struct {
	TS source.Decimal `json:"ts"`
}

type pinInfo struct {
	User string `json:"pinned_by"`
}

type file struct {
	ID       string `json:"id"`
	Name     string `json:"name"`
	Title    string `json:"title"`
	Type     string `json:"mimetype"`
	Size     int64  `json:"size"`
	Mode     string `json:"mode"`
	External bool   `json:"is_external"`
	URL      string `json:"url_private"`
	Download string `json:"url_private_download"`
}

// convert converts a message of the named file, or counts it as omitted and returns false.
func (x *export) convert(m *message, file string, t *source.Tally) (source.Message, bool) {
	out := source.Message{
		ID: int64(m.TS), TimeUS: int64(m.TS), Author: x.users.byKey[m.key()], Pinned: len(m.PinnedTo) > 0, PinnedBy: x.users.byKey[m.PinInfo.User],
		Broadcast: m.Subtype == "thread_broadcast" || m.Subtype == "reply_broadcast", Deleted: m.Subtype == "tombstone", Edited: m.Edited.TS != 0,
		Notice: strings.HasPrefix(m.Subtype, "channel_") || strings.HasPrefix(m.Subtype, "group_") || slices.Contains(noticeSubtypes, m.Subtype),
	}
	if out.Author == nil {
		t.Add(changedExport, 1, file)
		return out, false
	}
	if m.ThreadTS != m.TS {
		out.Parent = int64(m.ThreadTS)
	}
	m.Files = ownFiles(m.Files, m.File, m.Subtype)
	for i := range m.Files {
		if f := &m.Files[i]; f.External && f.URL != "" {
			cards, _ := m.Attachments.([]any)
			m.Attachments = append(cards, map[string]any{"title": cmp.Or(f.Title, f.Name, f.URL), "title_link": f.URL})
			t.Add(externalFile, 1, file)
		} else {
			out.Files = append(out.Files, x.attachment(f))
		}
	}
	text := x.converter.Convert(m.Message)
	out.Text, out.ContentType, out.Mentions = text.Text, text.ContentType, text.Mentions
	if text.Truncated {
		t.Add(truncated, 1, file)
	}
	for _, r := range m.Reactions {
		before := len(out.Reactions)
		for _, id := range r.Users {
			if u := x.users.byKey[id]; u != nil {
				out.Reactions = append(out.Reactions, source.Reaction{User: u, Name: r.Name})
			}
		}
		if unlisted := max(r.Count, len(r.Users)) - (len(out.Reactions) - before); unlisted > 0 {
			out.MoreReactions = true
			t.Add(unlistedReact, unlisted, file)
		}
	}
	return out, true
}

// ownFiles returns the files that a message shares. Until 2018, a message had a single one.
func ownFiles(files []file, single *file, subtype string) []file {
	onlyRefers := subtype == "file_comment" || subtype == "file_mention"
	if single != nil && len(files) == 0 && !onlyRefers {
		return []file{*single}
	}
	return files
}

func (x *export) attachment(f *file) source.File {
	out := source.File{Name: cmp.Or(f.Name, f.Title), Type: f.Type, Size: f.Size, Content: x.uploads[f.ID]}
	url := cmp.Or(f.Download, f.URL)
	switch {
	case out.Content != nil:
	case f.Mode == "tombstone":
		out.Missing = deletedFile
	case f.Mode == "hidden_by_limit":
		out.Missing = hiddenFile
	case strings.HasPrefix(url, "https://"), strings.HasPrefix(url, "http://"):
		out.URL = url
	default:
		out.Missing = noFileLink
	}
	return out
}
