// Package mattermost reads Mattermost bulk exports, which consist of a JSON Lines file and a folder with the attachments.
package mattermost

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-json"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/content/customemoji"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// lineBytesMax limits one line, which holds a whole thread.
const lineBytesMax = 64 << 20

var (
	badLine         = source.Omitted("lines", "not valid JSON")
	unknownLine     = source.Omitted("lines", "of an unknown type, or without their required fields")
	noRecipients    = source.Omitted("messages", "direct messages whose participants are not in the export; upgrade Mattermost and export again")
	directHeader    = source.Omitted("headers", "direct and group conversations are imported without them")
	savedPost       = source.Omitted("saved messages", "the messages are imported, but not who saved them")
	unlistedChannel = source.Changed("conversations", "not listed in the export; imported as private channels")
	teamOnly        = source.Changed("conversations", "public only within an invite-only team; imported as private channels")
)

// line is one line of the export. Exactly one of the pointers is set.
type line struct {
	Type          string   `json:"type"`
	Role          *role    `json:"role"`
	Scheme        *scheme  `json:"scheme"`
	Team          *team    `json:"team"`
	Channel       *channel `json:"channel"`
	User          *user    `json:"user"`
	Bot           *user    `json:"bot"`
	Post          *post    `json:"post"`
	DirectPost    *post    `json:"direct_post"`
	DirectChannel *struct {
		Members      []string `json:"members"` // until version 9
		Participants []struct{ Username string }
		Header       string `json:"header"`
	} `json:"direct_channel"`
	Emoji *struct{ Name, Image string } `json:"emoji"`
	Info  struct {                      // of the version line
		Created    string
		Additional struct {
			Teams string `json:"team_name"`
		}
	}
}

type team struct {
	Name        string `json:"name"`
	DisplayName string `json:"display_name"`
	Scheme      string `json:"scheme"`
	OpenInvite  bool   `json:"allow_open_invite"`
}

type channel struct {
	Team        string         `json:"team"`
	Name        string         `json:"name"`
	DisplayName string         `json:"display_name"`
	Type        string         `json:"type"`
	Header      string         `json:"header"`
	Purpose     string         `json:"purpose"`
	Scheme      string         `json:"scheme"`
	DeletedAt   source.Decimal `json:"deleted_at"`
}

// millis converts one of Mattermost's times to Unix milliseconds.
func millis(ms source.Decimal) int64 { return int64(ms) / 1e6 }

// conversation is a conversation with the position of its posts.
type conversation struct {
	source.Conversation
	channel  channel
	earliest []int64 // the times of the two earliest posts
	last     position
}

// export holds what is needed to convert posts. It does not change after [Open] returns.
type export struct {
	archive       *archive.Archive
	file          *archive.File
	posts         *spill
	teams         map[string]team
	schemes       map[string][]string // the permissions of channel members; the system scheme has no name
	emoji         map[string]bool     // the normalized names of the custom emoji
	users         map[string]*source.User
	conversations map[string]*conversation
	memberships   []member
	inTeam        map[teamMember]bool
	firstMS       int64 // the time of the earliest post
	latest        source.Latest
	parts         int                  // the number of version lines, which is more than 1 if exports were concatenated
	lastPart      map[*source.User]int // the last of those exports that lists the user
	scoped        bool                 // the export is limited to some teams or channels
	out           source.Export
}

// Open validates an export, and finds its users and conversations. The posts are in no particular order, so Open copies them to a
// temporary file from which each conversation can be read separately.
func Open(ctx context.Context, a *archive.Archive, t *source.Tally) (*source.Export, error) {
	x := &export{
		archive: a, teams: map[string]team{}, users: map[string]*source.User{}, conversations: map[string]*conversation{}, inTeam: map[teamMember]bool{},
		latest: source.NewLatest(), lastPart: map[*source.User]int{}, schemes: map[string][]string{}, emoji: map[string]bool{},
	}
	var err error
	if x.file, err = findLines(a); err != nil {
		return nil, err
	}
	if x.posts, err = newSpill(); err != nil {
		return nil, err
	}
	if err := x.scan(ctx, t); err != nil {
		x.posts.close()
		return nil, err
	}
	x.addMembers()
	x.markOutsiders()
	for _, c := range x.out.Conversations {
		x.describe(x.conversations[c.Origin], t)
		if c.Records > 0 {
			x.out.AsOfMS, x.out.NamedSinceMS = x.latest.MS, x.firstMS
		}
	}
	x.out.System, x.out.Close = "Mattermost", x.posts.close
	return &x.out, nil
}

var errNotAnExport = errors.New("this is not a Mattermost export, which contains a file such as import.jsonl that starts with a version line")

// findLines returns the JSON Lines file. It is the one closest to the top, because attachments can have any name. mmctl calls it
// import.jsonl, but older versions let the operator choose the name.
func findLines(a *archive.Archive) (*archive.File, error) {
	files := a.Files()
	if a.Single {
		return files[0], nil
	}
	depth := func(f *archive.File) int { return strings.Count(f.Name, "/") }
	slices.SortStableFunc(files, func(f, g *archive.File) int { return depth(f) - depth(g) })
	var found []*archive.File
	for _, f := range files {
		if len(found) > 0 && depth(f) > depth(found[0]) {
			break
		}
		switch name := path.Base(f.Name); {
		case name == "import.jsonl":
			return f, nil
		case path.Ext(name) == ".jsonl", name == "export.json", path.Ext(name) == ".json" && startsWithVersion(f):
			found = append(found, f)
		}
	}
	switch {
	case len(found) == 0:
		return nil, errNotAnExport
	case len(found) > 1:
		return nil, fmt.Errorf("both %s and %s could be the export: unpack it if necessary, and give the path of one of them", found[0].Name, found[1].Name)
	}
	return found[0], nil
}

var versionLine = regexp.MustCompile(`^\s*\{[^\n]*"type"\s*:\s*"version"`)

func startsWithVersion(f *archive.File) bool {
	r, err := f.Open()
	if err != nil {
		return false
	}
	defer r.Close()
	start, _ := io.ReadAll(io.LimitReader(textfile.NewReader(r), 1<<10)) // scan reports the error
	return versionLine.Match(start)
}

func (x *export) scan(ctx context.Context, t *source.Tally) error {
	r, err := x.file.Open()
	if err != nil {
		return fmt.Errorf("cannot read %s: %w", x.file.Name, err)
	}
	defer r.Close()
	lines := bufio.NewScanner(textfile.NewReader(r))
	lines.Buffer(make([]byte, 0, 256<<10), lineBytesMax)
	lines.Split(splitLines)
	number, broken := 0, 0
	for lines.Scan() && ctx.Err() == nil {
		number++
		text := bytes.Trim(lines.Bytes(), " \t\x1a\ufeff") // concatenated files can have several byte order marks
		if len(text) == 0 {
			continue
		}
		var l line
		isJSON := source.Lenient(json.Unmarshal(text, &l)) == nil
		if err := textfile.Check(text); err != nil && (isJSON || number == 1) { // otherwise the line is merely damaged
			return fmt.Errorf("%s, line %d: %w", x.file.Name, number, err)
		}
		if !isJSON {
			t.Add(badLine, 1, fmt.Sprintf("line %d", number))
			broken = number
			continue
		}
		broken = 0
		known, err := x.add(&l, text, t)
		if err != nil {
			return fmt.Errorf("%s, line %d: %w", x.file.Name, number, err)
		}
		if !known {
			t.Add(unknownLine, 1, fmt.Sprintf("line %d", number))
		}
	}
	switch err := lines.Err(); {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, bufio.ErrTooLong):
		return fmt.Errorf("line %d of %s is too large: the limit is %s", number+1, x.file.Name, humanize.Bytes(lineBytesMax))
	case err != nil:
		return fmt.Errorf("cannot read %s, which is truncated or damaged: %w", x.file.Name, err)
	case len(x.users) == 0 && len(x.conversations) == 0:
		return fmt.Errorf("%s: %w", x.file.Name, errNotAnExport)
	case broken != 0:
		return fmt.Errorf("%s is truncated in line %d, which is not valid JSON: create or copy the export again", x.file.Name, broken)
	}
	return x.posts.finish()
}

// splitLines is like [bufio.ScanLines], but also ends a line at a single carriage return.
func splitLines(data []byte, atEOF bool) (advance int, token []byte, err error) {
	first, _, _ := bytes.Cut(data, []byte("\n"))
	if i := bytes.IndexByte(first, '\r'); i >= 0 && i+1 < len(first) {
		return i + 1, data[:i], nil
	}
	return bufio.ScanLines(data, atEOF)
}

// add records one line, and reports whether it is of a known type.
func (x *export) add(l *line, text []byte, t *source.Tally) (known bool, err error) {
	switch {
	case l.Type == "version":
		x.parts++
		x.scoped = l.Info.Additional.Teams != ""
		if created, err := time.Parse(time.RFC3339, l.Info.Created); err == nil {
			x.latest.Add(created.UnixMilli())
		}
	case l.Role != nil && l.Role.Name == "channel_user":
		x.schemes[""] = l.Role.Permissions
	case l.Scheme != nil && l.Scheme.Name != "":
		x.schemes[l.Scheme.Name] = l.Scheme.Member.Permissions
	case l.Type == "role", l.Type == "scheme": // settings of the server
	case l.Emoji != nil:
		x.emoji[customemoji.Normalize(l.Emoji.Name)] = true
		x.out.Emoji = append(x.out.Emoji, source.Emoji{Name: l.Emoji.Name, Image: x.findFile(l.Emoji.Image)})
	case l.Team != nil:
		x.teams[l.Team.Name] = *l.Team
	case l.Channel != nil && l.Channel.Name != "":
		c := x.channel(l.Channel.Team, l.Channel.Name)
		c.channel, c.Unlisted = *l.Channel, false
		x.latest.Add(millis(l.Channel.DeletedAt))
	case l.User != nil && l.User.Username != "":
		x.addUser(l.User)
	case l.Bot != nil && l.Bot.Username != "":
		x.addUser(l.Bot).Bot = true
	case l.DirectChannel != nil:
		members := l.DirectChannel.Members
		for _, p := range l.DirectChannel.Participants {
			members = append(members, p.Username)
		}
		c := x.direct(members)
		if c != nil && l.DirectChannel.Header != "" {
			t.Add(directHeader, 1, c.Name)
		}
		return c != nil, nil
	case l.Post != nil && l.Post.Channel != "":
		return true, x.addPost(x.channel(l.Post.Team, l.Post.Channel), l.Post, text, t)
	case l.DirectPost != nil:
		if c := x.direct(l.DirectPost.Members); c != nil {
			return true, x.addPost(c, l.DirectPost, text, t)
		}
		t.Add(noRecipients, len(l.DirectPost.thread()), "")
	default:
		return false, nil
	}
	return true, nil
}

// findFile returns the file that the export refers to by a path, or nil.
func (x *export) findFile(reference string) *archive.File {
	name, err := archive.Clean(reference)
	if err != nil {
		return nil
	}
	dir := path.Dir(x.file.Name)
	return cmp.Or(x.archive.Find(path.Join(dir, "data", name)), x.archive.Find(path.Join(dir, name)))
}

func (x *export) conversation(origin string) (c *conversation, added bool) {
	if c = x.conversations[origin]; c != nil {
		return c, false
	}
	c = &conversation{Conversation: source.Conversation{Origin: origin}}
	x.conversations[origin], x.out.Conversations = c, append(x.out.Conversations, &c.Conversation)
	return c, true
}

func channelOrigin(teamName, name string) string {
	return "mattermost:channel:" + teamName + "/" + name
}

// channel returns a channel, which may be referenced before or without its own line.
func (x *export) channel(teamName, name string) *conversation {
	c, added := x.conversation(channelOrigin(teamName, name))
	if added {
		c.Kind, c.Unlisted, c.channel = chat.Channel, true, channel{Team: teamName, Name: name}
		x.teams[teamName] = cmp.Or(x.teams[teamName], team{Name: teamName})
	}
	return c
}

// direct returns the direct or group conversation of the named users, or nil if there are none.
func (x *export) direct(usernames []string) *conversation {
	var names []string
	for _, name := range usernames {
		if name != "" {
			names = append(names, strings.ToLower(name))
		}
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) == 0 {
		return nil
	}
	c, added := x.conversation("mattermost:direct:" + strings.Join(names, ","))
	if added {
		c.Kind, c.Name = chat.Direct, strings.Join(names, ", ")
		if len(names) > chat.DirectMembers {
			c.Kind = chat.Group
		}
		for _, name := range names {
			c.Members = append(c.Members, x.user(name))
		}
	}
	return c
}

func (x *export) addPost(c *conversation, p *post, text []byte, t *source.Tally) error {
	for _, p := range p.thread() {
		c.Records++
		if ms := millis(p.CreateAt); ms > 0 && !slices.Contains(c.earliest, ms) {
			c.earliest = append(c.earliest, ms)
			slices.Sort(c.earliest)
			c.earliest = c.earliest[:min(len(c.earliest), 2)]
		}
		for _, a := range p.Attachments {
			if x.findFile(a.Path) == nil {
				x.out.AbsentFiles++
			}
		}
		t.Add(savedPost, len(p.SavedBy), "")
		x.author(p)
		x.latest.Add(millis(p.CreateAt), millis(p.EditAt))
		for _, r := range p.Reactions {
			x.user(r.User)
			x.latest.Add(millis(r.CreateAt))
		}
		for _, a := range p.Attachments {
			if _, err := archive.Clean(a.Path); err != nil {
				return err
			}
		}
	}
	if ms := millis(p.CreateAt); ms > 0 {
		x.firstMS = min(cmp.Or(x.firstMS, ms), ms)
	}
	c.Bytes += int64(len(text))
	return x.posts.append(&c.last, text)
}

// describe completes the description of a conversation. Channel names are unique only within a team.
func (x *export) describe(c *conversation, t *source.Tally) {
	c.Read = func(t *source.Tally) ([]source.Message, error) { return x.read(c, t) }
	if len(c.earliest) == 2 {
		c.Anchor = fmt.Sprintf("mattermost:%s:%d,%d", c.Kind, c.earliest[0], c.earliest[1])
	}
	if c.Kind != chat.Channel {
		return
	}
	ch, in := &c.channel, x.teams[c.channel.Team]
	c.Name, c.Title, c.Topic = ch.Name, cmp.Or(ch.DisplayName, ch.Name), source.Join("\n", ch.Header, ch.Purpose)
	c.RedactTopic = func() { c.Topic, _ = x.mentions(c.Topic, true) }
	c.Public, c.Archived = ch.Type == "O", ch.DeletedAt != 0
	c.Permissions, c.Assumed = x.permissions(ch)
	c.Default = len(x.teams) == 1 && (ch.Name == "town-square" || ch.Name == "off-topic")
	if c.Records == 0 { // exports do not say when a channel was created
		c.CreatedMS = x.firstMS
	}
	if len(x.teams) > 1 {
		c.Name, c.Title = in.Name+"-"+c.Name, fmt.Sprintf("%s (%s)", c.Title, cmp.Or(in.DisplayName, in.Name))
		if c.Public && !in.OpenInvite {
			c.Public = false
			t.Add(teamOnly, 1, c.Name)
		}
	}
	if c.Unlisted {
		t.Add(unlistedChannel, 1, c.Name)
	}
}
