// Package slack reads Slack exports: workspace exports, Enterprise Grid exports, and the compatible output of slackdump.
package slack

import (
	"cmp"
	"context"
	"errors"
	"path"
	"regexp"
	"runtime"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/content/slackmsg"
)

var (
	unlistedFolder = source.Changed("conversations", "not listed in the export; imported as private channels of their authors")
	workspaceOnly  = source.Changed("conversations", "public only within one of several workspaces; imported as private channels")
	memberless     = source.Changed("conversations", "direct or group conversations without members in the export; their authors became members")
	noComments     = source.Omitted("conversations", "comment sections of canvases and lists, without comments")
	otherFile      = source.Omitted("files", "not daily message files")
	emptyFile      = source.Omitted("files", "empty")
	badListing     = source.Omitted("list items", "without an ID or a name")
)

// notImported lists the files that describe content which chatnode has no equivalent for.
var notImported = map[string]source.Reason{
	"canvases.json":           source.Omitted("canvases", "not supported"),
	"lists.json":              source.Omitted("lists", "not supported"),
	"huddle_transcripts.json": source.Omitted("huddle transcripts", "not supported"),
}

// listings has the files that list conversations. The private kinds come first, so that they win if two names share a folder.
var listings = []struct {
	file   string
	kind   chat.Kind
	public bool
}{
	{"dms.json", chat.Direct, false}, {"mpims.json", chat.Group, false}, {"groups.json", chat.Channel, false},
	{"file_conversations.json", chat.Channel, false}, {"channels.json", chat.Channel, true},
}

const readersMax = 4

var dailyFile = regexp.MustCompile(`(?i)^\d{4}-\d\d-\d\d.*\.json$`)

// commentSection matches the name of the conversation in which Slack keeps the comments on a canvas or a list. Its group is their title.
var commentSection = regexp.MustCompile(`^FC:\w+:(.*)`)

// listing is an element of one of the files that list conversations.
type listing struct {
	ID       string         `json:"id"`
	Name     string         `json:"name"`
	Created  source.Decimal `json:"created"`
	Creator  string         `json:"creator"`
	Archived bool           `json:"is_archived"`
	General  bool           `json:"is_general"`
	Private  bool           `json:"is_private"`
	IM       bool           `json:"is_im"`
	MPIM     bool           `json:"is_mpim"`
	Members  []string       `json:"members"`
	Topic    description
	Purpose  description
	Pins     []struct {
		ID   source.Decimal
		User string
	}
}

type description struct {
	Value   string         `json:"value"`
	LastSet source.Decimal `json:"last_set"`
}

// millis converts one of Slack's times to Unix milliseconds.
func millis(seconds source.Decimal) int64 { return int64(seconds) / 1000 }

// conversation is a conversation with the files of its messages.
type conversation struct {
	source.Conversation
	listing  listing
	places   []place // several workspaces or exports can list a channel
	listedOn string  // the last day of the export that listing is from
	days     []*archive.File
	latest   source.Latest

	linkedFiles int // attachments whose content is not in the export
}

// place is the folder of a file that lists a conversation, and the name that the conversation has there.
type place struct{ dir, name string }

// export holds what is needed to convert messages. It does not change after [Open] returns.
type export struct {
	users         directory
	conversations []*conversation
	byID          map[string]*conversation
	uploads       map[string]*archive.File // by file ID
	avatars       map[string]*archive.File // by user ID, a slash and the file's name
	converter     slackmsg.Converter
	latest        source.Latest     // of the lists
	lastDay       map[string]string // see [folders.lastDays]
	readers       chan struct{}     // limits concurrent reads, each of which holds a decoded file
}

// Open validates all files of an export, and finds its users and conversations.
func Open(ctx context.Context, a *archive.Archive, t *source.Tally) (*source.Export, error) {
	x := &export{users: newDirectory(), byID: map[string]*conversation{}, uploads: map[string]*archive.File{}, avatars: map[string]*archive.File{}}
	x.converter = slackmsg.Converter{User: x.users.mention, Channel: x.channelName}
	x.latest, x.readers = source.NewLatest(), make(chan struct{}, min(runtime.GOMAXPROCS(0), readersMax))
	files := a.Files()
	if a.Single {
		x.addUnlisted(strings.TrimSuffix(files[0].Name, path.Ext(files[0].Name)), files, t)
	} else if err := x.readLists(a.Name, files, t); err != nil {
		return nil, err
	}
	if err := x.scan(ctx, t); err != nil {
		return nil, err
	}
	if len(x.conversations) == 0 || a.Single && len(x.users.all) == 0 {
		return nil, errors.New("this is not a Slack export, which contains channels.json and a folder of daily files for each channel")
	}
	out := &source.Export{System: "Slack", Close: func() {}}
	for _, c := range x.conversations {
		switch {
		case c.Records == 0 && commentSection.MatchString(c.listing.Name):
			t.Add(noComments, 1, c.listing.Name)
			continue
		case c.Records > 0 && c.Unlisted && c.Kind != chat.Channel:
			t.Add(memberless, 1, cmp.Or(c.listing.Name, c.listing.ID))
		}
		if c.Records > 0 {
			out.AsOfMS = max(out.AsOfMS, c.latest.MS)
		}
		out.AbsentFiles += c.linkedFiles
		out.Conversations = append(out.Conversations, x.describe(c))
	}
	out.Users = x.users.all
	return out, nil
}

// readLists reads the lists of users and conversations, wherever they are, and assigns the daily files to the conversations.
func (x *export) readLists(exportName string, files []*archive.File, t *source.Tally) (err error) {
	byName, folders := map[string][]*archive.File{}, newFolders()
	for _, f := range files {
		dir, name := path.Dir(f.Name), path.Base(f.Name)
		switch {
		case path.Base(path.Dir(dir)) == "__uploads": // added by slackdump and slack-advanced-exporter
			x.uploads[path.Base(dir)] = f
		case path.Base(path.Dir(dir)) == "__avatars": // added by slackdump
			x.avatars[path.Join(path.Base(dir), name)] = f
		case path.Base(dir) == "attachments" && !dailyFile.MatchString(name): // added by slackdump
			id, _, _ := strings.Cut(name, "-")
			x.uploads[id] = f
		default: // an attachment can have any name, including that of a list
			byName[name] = append(byName[name], f)
			folders.add(f)
		}
	}
	workspaces := 0
	for _, f := range byName["channels.json"] {
		if inWorkspace(f) {
			workspaces++
		}
	}
	if err := x.readUsers(append(byName["org_users.json"], byName["users.json"]...), workspaces, t); err != nil {
		return err
	}
	for _, f := range byName["integration_logs.json"] {
		x.users.bots.addLog(f)
	}
	x.lastDay = folders.lastDays()
	for name, reason := range notImported {
		for _, f := range byName[name] {
			_ = each(f, func(item *map[string]any) { // nothing depends on these files
				if len(*item) > 0 { // Slack writes [""] if there are none
					t.Add(reason, 1, f.Name)
				}
			})
		}
	}
	for _, l := range listings {
		for _, f := range byName[l.file] {
			err = cmp.Or(err, each(f, func(item *listing) {
				c := x.addListed(f, item, l.kind, l.public, t)
				if c != nil && c.Public && workspaces > 1 && inWorkspace(f) {
					c.Public = false
					t.Add(workspaceOnly, 1, c.listing.Name)
				}
			}))
		}
	}
	for _, rest := range folders.assign(x.conversations, t) {
		x.addUnlisted(path.Base(path.Join(exportName, rest.path)), rest.days, t)
	}
	return err
}

// inWorkspace reports whether a list belongs to one of the workspaces of an Enterprise Grid export.
func inWorkspace(f *archive.File) bool { return path.Base(path.Dir(path.Dir(f.Name))) == "teams" }

// addListed adds a conversation, and returns nil if it is malformed or was listed before. Of several exports, the latest describes it.
func (x *export) addListed(list *archive.File, l *listing, kind chat.Kind, public bool, t *source.Tally) *conversation {
	id := cmp.Or(l.ID, l.Name)
	if id == "" {
		t.Add(badListing, 1, list.Name)
		return nil
	}
	x.latest.Add(millis(l.Created), millis(l.Topic.LastSet), millis(l.Purpose.LastSet))
	dir := path.Dir(list.Name)
	c, known := x.byID[id]
	if !known {
		c = new(conversation)
		x.byID[id], x.conversations = c, append(x.conversations, c)
	}
	c.places = append(c.places, place{dir, l.Name})
	if known && (inWorkspace(list) || x.lastDay[dir] <= c.listedOn) {
		return nil
	}
	public = public && (c.Public || !known) // a channel stays private if any list says so
	c.listing, c.listedOn = *l, x.lastDay[dir]
	c.Origin, c.Kind, c.Public = "slack:"+id, kind, public && !l.Private && !l.IM && !l.MPIM
	switch {
	case l.IM:
		c.Kind = chat.Direct
	case l.MPIM, kind == chat.Channel && !public && strings.HasPrefix(l.Name, "mpdm-"):
		c.Kind = chat.Group
	}
	c.Unlisted = c.Kind != chat.Channel && len(l.Members) == 0 // older versions of slackdump omit the members
	return c
}

func (x *export) addUnlisted(name string, days []*archive.File, t *source.Tally) {
	c := &conversation{listing: listing{Name: name}, days: days}
	c.Origin, c.Kind, c.Unlisted = "slack:folder:"+name, chat.Channel, true
	x.conversations = append(x.conversations, c)
	t.Add(unlistedFolder, 1, name)
}

func (x *export) channelName(id string) string {
	if c := x.byID[id]; c != nil && c.Public {
		return c.listing.Name
	}
	return "" // a message must not reveal the name of a private channel
}

// describe completes the description of a conversation.
func (x *export) describe(c *conversation) *source.Conversation {
	out, l := &c.Conversation, &c.listing
	out.Name, out.Archived, out.CreatedMS, out.Creator = cmp.Or(l.Name, l.ID), l.Archived, millis(l.Created), x.users.byKey[l.Creator]
	if c.Kind == chat.Channel {
		if match := commentSection.FindStringSubmatch(l.Name); match != nil {
			out.Name = "Comments on " + cmp.Or(match[1], "a canvas")
		}
		out.Title, out.Default = out.Name, l.General
		all := chat.PermitMembers // Slack's defaults, because exports lack the workspace's settings
		out.Permissions = chat.Permissions{Invite: all, Everyone: all, PinMessages: all, SetTopic: all}
		out.RedactTopic = func() { out.Topic = source.Join("\n", x.plain(l.Topic.Value), x.plain(l.Purpose.Value)) }
		out.RedactTopic()
	}
	for _, id := range l.Members {
		if id != "" {
			out.Members = append(out.Members, x.users.add(id, unknownUser(id)))
		}
	}
	out.Read = func(t *source.Tally) ([]source.Message, error) { return x.read(c, t) }
	return out
}

// plain converts a topic, which cannot have formatting.
func (x *export) plain(text string) string {
	names := slackmsg.Converter{Channel: x.channelName, User: func(id string) (chat.UserID, string) {
		_, name := x.users.mention(id)
		return "", name
	}}
	return names.Convert(slackmsg.Message{Text: text, Mrkdwn: false}).Text
}
