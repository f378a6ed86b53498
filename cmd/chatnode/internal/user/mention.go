package user

import (
	"context"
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
)

const (
	rosterTimeout = 3 * time.Second // maximum delay of a message while members and names are fetched
	rosterTTL     = time.Minute
)

// needsNames matches a mention that may be a display name. Other mentions are resolved without fetching the members'
// profiles.
var needsNames = regexp.MustCompile(`\B@\S*[^\sa-z\d._:@,;!?)-]`)

// mentionStart matches the first word of a mention.
var mentionStart = regexp.MustCompile(`\B@[\pL\pM\pN_]+`)

// mentioner finds the mentions in the messages of one command.
type mentioner struct {
	client *client.Client
	caller func() (*adminclient.Client, error)

	mu      sync.Mutex // guards the fields below, which cache the members of one conversation
	conv    chat.ConvID
	people  []client.Person
	named   bool // the field people includes display names
	fetched time.Time
}

func (a *app) mentioner(cmd *cobra.Command, c *client.Client) *mentioner {
	return &mentioner{client: c, caller: func() (*adminclient.Client, error) { return a.Connect(cmd) }}
}

// fill returns msg with the mentions found in its text. It adds no mentions if the cluster is at feature level 1,
// because such a cluster would reject them.
func (m *mentioner) fill(ctx context.Context, msg client.Message) client.Message {
	if !strings.Contains(msg.Text, "@") || !hasFeature(m.client, "messages") {
		return msg
	}
	conv := msg.Conv
	if msg.To != "" {
		conv = chat.DirectID(m.client.Welcome().User, msg.To)
	}
	people := m.roster(ctx, conv, msg.Text)
	msg.Mentions = client.MentionedUsers(msg.Text, people...)
	if everyone := client.MentionedEveryone(msg.Text, people...); everyone != "" && !msg.ThreadOnly && m.mayAddressEveryone(ctx, conv) {
		msg.Everyone = everyone
	}
	return msg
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
	return err == nil && hasFeature(m.client, "notify") && info.Permissions.MayAddressEveryone(info.Kind, info.Role, info.MemberCount)
}

// roster returns the members that it can fetch within rosterTimeout, with display names if the text needs them. It
// ignores errors, which must not prevent a message from being sent.
func (m *mentioner) roster(ctx context.Context, conv chat.ConvID, text string) []client.Person {
	named := needsNames.MatchString(text)
	m.mu.Lock()
	defer m.mu.Unlock()
	if conv == m.conv && (m.named || !named) && time.Since(m.fetched) < rosterTTL {
		return m.people
	}
	m.conv, m.people, m.named, m.fetched = conv, nil, named, time.Now()
	ctx, cancel := context.WithTimeout(ctx, rosterTimeout)
	defer cancel()
	info, err := m.client.Info(ctx, conv)
	if err != nil {
		return nil
	}
	if named && info.MemberCount > len(info.Members) && hasFeature(m.client, "people") {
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
	return m.people
}

// search returns the members whom the mentions in a text may mean, in a conversation that is too large to fetch them all.
func (m *mentioner) search(ctx context.Context, conv chat.ConvID, text string) (people []client.Person) {
	for _, word := range mentionStart.FindAllString(text, chat.MentionsMax) {
		found, _ := m.client.FindMembers(ctx, client.MemberQuery{Conv: conv, Text: word, Limit: chat.InfoMembersMax})
		for _, member := range found.Members {
			people = append(people, client.Person{User: member.User, Name: member.Name})
		}
	}
	return people
}
