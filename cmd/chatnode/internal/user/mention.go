package user

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

const (
	rosterTimeout = 3 * time.Second // maximum delay of a message while members and names are fetched
	rosterTTL     = time.Minute
)

// needsNames matches a mention that may be a display name. Other mentions are resolved without fetching the members'
// profiles.
var needsNames = regexp.MustCompile(`(?:\B|_)[@＠]\S*[^\sa-z\d._:@,;!?)-]`)

// mentioner finds the mentions in the messages of one command.
type mentioner struct {
	client *client.Client
	caller func() (*adminclient.Client, error)
	warn   func(text string) // tells the sender about a mention that notifies nobody

	mu       sync.Mutex // guards the fields below, which cache the members of one conversation
	conv     chat.ConvID
	people   []client.Person
	named    bool // the field people includes display names
	complete bool // the field people includes all members
	fetched  time.Time
}

func (a *app) mentioner(cmd *cobra.Command, c *client.Client) *mentioner {
	return &mentioner{
		client: c, caller: func() (*adminclient.Client, error) { return a.Connect(cmd) },
		warn: func(text string) { _, _ = fmt.Fprintln(a.Stderr, "warning:", text) },
	}
}

// fill returns msg with the mentions found in its text.
func (m *mentioner) fill(ctx context.Context, msg client.Message) client.Message {
	if !strings.ContainsAny(msg.Text, "@＠") {
		return msg
	}
	conv := msg.Conv
	if msg.To != "" {
		conv = chat.DirectID(m.client.Welcome().User, msg.To)
	}
	people, complete := m.roster(ctx, conv, msg.Text)
	people = slices.Concat(people, m.userGroups(ctx, conv, msg.Text, people))
	msg.Mentions = client.MentionedUsers(msg.Text, people...)
	if slices.ContainsFunc(client.FindMentions(msg.Text, people...), func(found client.Mention) bool { return !slices.Contains(msg.Mentions, found.User) }) {
		m.warn(fmt.Sprintf("only the first %d mentioned users are notified", chat.MentionsMax))
	}
	hiddenGroups := m.client.Welcome().Guest // any word may be a handle
	if words := unmatchedWords(msg.Text, people); complete && !hiddenGroups && len(words) > 0 {
		m.warn("not notified: " + cli.OneLine(strings.Join(words, ", ")) + " (use the user ID of a member of this conversation)")
	}
	switch everyone := client.MentionedEveryone(msg.Text, people...); {
	case everyone == "":
	case msg.ThreadOnly:
		m.warn("@" + string(everyone) + " notifies nobody in a reply that is shown only in its thread")
	case !m.mayAddressEveryone(ctx, conv):
		m.warn("@" + string(everyone) + " notifies nobody, because you cannot use it in this conversation")
	default:
		msg.Everyone = everyone
	}
	return msg
}

// inEdit returns the mentions for the new text of a message.
func (m *mentioner) inEdit(ctx context.Context, conv chat.ConvID, text string) []chat.UserID {
	users := m.fill(ctx, client.Message{Conv: conv, Text: text}).Mentions
	if len(users) > 0 {
		m.warn("mentions that an edit adds may not notify anyone; to be sure, send a new message")
	}
	return users
}

// unmatchedWords returns the distinct mentions that refer to none of the people, as they were typed.
func unmatchedWords(text string, people []client.Person) (words []string) {
	for _, found := range client.UnmatchedMentions(text, people...) {
		if word := text[found.From:found.To]; len(words) < chat.MentionsMax && !slices.Contains(words, word) {
			words = append(words, word)
		}
	}
	return words
}

func hasFeature(c *client.Client, name string) bool {
	return slices.Contains(c.Welcome().Features, name)
}

// mayAddressEveryone reports whether the user may use @all or @here. It returns false if the lookup fails, so the
// mention is sent as plain text.
func (m *mentioner) mayAddressEveryone(ctx context.Context, conv chat.ConvID) bool {
	ctx, cancel := context.WithTimeout(ctx, rosterTimeout)
	defer cancel()
	info, err := m.client.Info(ctx, conv)
	return err == nil && info.Permissions.MayAddressEveryone(info.Kind, info.Role, info.MemberCount)
}

// roster returns the members that it can fetch within rosterTimeout, with display names if the text needs them. It
// ignores errors, which must not prevent a message from being sent. If complete is true, the text mentions no other member.
func (m *mentioner) roster(ctx context.Context, conv chat.ConvID, text string) (_ []client.Person, complete bool) {
	named := needsNames.MatchString(text)
	m.mu.Lock()
	defer m.mu.Unlock()
	if conv == m.conv && (m.named || !named) && time.Since(m.fetched) < rosterTTL {
		return m.people, m.complete
	}
	m.conv, m.people, m.named, m.complete, m.fetched = conv, nil, named, false, time.Now()
	ctx, cancel := context.WithTimeout(ctx, rosterTimeout)
	defer cancel()
	info, err := m.client.Info(ctx, conv)
	if err != nil {
		return nil, false
	}
	if info.MemberCount > len(info.Members) {
		m.conv = "" // the result applies only to this text
		return m.search(ctx, conv, text)
	}
	api, err := m.caller()
	for _, member := range info.Members {
		var profile struct {
			Name string `json:"name"`
		}
		if named && err == nil {
			err = api.Do(ctx, http.MethodGet, "/v1/users/"+url.PathEscape(string(member.User)), nil, &profile)
		}
		m.people = append(m.people, client.Person{User: member.User, Name: profile.Name})
	}
	m.complete = len(m.people) >= info.MemberCount
	return m.people, m.complete
}

// search returns the members whom the mentions in a text may mean, in a conversation that is too large to fetch them all.
func (m *mentioner) search(ctx context.Context, conv chat.ConvID, text string) (people []client.Person, complete bool) {
	for _, word := range unmatchedWords(text, nil) {
		found, err := m.client.FindMembers(ctx, client.MemberQuery{Conv: conv, Text: strings.TrimLeft(word, "@＠"), Limit: chat.InfoMembersMax})
		if err != nil {
			return people, false
		}
		for _, member := range found.Members {
			people = append(people, client.Person{User: member.User, Name: member.Name})
		}
	}
	return people, true
}
