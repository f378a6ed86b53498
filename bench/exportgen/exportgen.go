// Package exportgen generates Slack and Mattermost exports of any size, for benchmarks and tests of chatnode import. The same
// configuration always produces the same bytes.
package exportgen

import (
	"archive/zip"
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"time"
)

// Config describes an export. About a fifth of the messages are replies, and a tenth have a reaction.
type Config struct {
	Messages   int
	PerChannel int // messages per channel
	Users      int // every user is a member of the first channel, and at most 50 are members of each other channel
	Seed       uint64

	// These fields describe a later export of the same workspace.
	Added     int  // further messages per channel
	OnlyAdded bool // omit the earlier messages, like a Slack export of a date range
}

const (
	firstMessageS  = 1_600_000_000
	messagesPerDay = 100
	membersMax     = 50
)

type object = map[string]any

// Channel returns the name of the channel with the given number. Odd channels are private.
func Channel(n int) string { return fmt.Sprintf("channel-%d", n) }

// User returns the username of the user with the given number.
func User(n int) string { return fmt.Sprintf("user%d", n) }

func slackID(n int) string { return fmt.Sprintf("U%08d", n) }

// Channels returns the number of channels.
func (c Config) Channels() int { return (c.Messages + c.PerChannel - 1) / c.PerChannel }

// span returns the number of a channel's first exported message, and the number of all its messages.
func (c Config) span(channel int) (first, count int) {
	count = min(c.PerChannel, c.Messages-channel*c.PerChannel)
	if c.OnlyAdded {
		first = count
	}
	return first, count + c.Added
}

func (c Config) members(channel int) int {
	if channel == 0 {
		return c.Users
	}
	return min(c.Users, membersMax)
}

// message is a generated message.
type message struct {
	timeS   int64
	user    int
	text    string
	reactor int // -1 for none
}

var words = strings.Fields(`the a to of and in is it for on that this with we you can will have not be at from review deploy build test release
	meeting tomorrow today thanks please issue fix branch customer report server database latency design document question update`)

// message generates the message number n of a channel. Its text ends with a word that no other message has.
func (c Config) message(channel, n int) message {
	r := rand.New(rand.NewPCG(c.Seed, uint64(channel)<<32|uint64(n)))
	m := message{timeS: firstMessageS + int64(n)*24*60*60/messagesPerDay, user: r.IntN(c.members(channel)), reactor: -1}
	for range 3 + r.IntN(20) {
		m.text += words[r.IntN(len(words))] + " "
	}
	m.text += fmt.Sprintf("c%dm%d", channel, n)
	if r.IntN(10) == 0 {
		m.reactor = r.IntN(c.members(channel))
	}
	return m
}

// isReply reports whether the message number n replies to the message before it.
func isReply(n int) bool { return n%5 == 4 }

// Slack writes a Slack export as a zip file.
func (c Config) Slack(w io.Writer) error {
	z := zip.NewWriter(w)
	var err error
	write := func(name string, content []object) {
		var f io.Writer
		if err == nil {
			f, err = z.Create(name)
		}
		if err == nil {
			e := json.NewEncoder(f)
			e.SetIndent("", "    ") // as Slack does
			err = e.Encode(content)
		}
	}
	var users []object
	var ids []string
	for u := range c.Users {
		users, ids = append(users, object{"id": slackID(u), "name": User(u), "profile": slackProfile(u)}), append(ids, slackID(u))
	}
	write("users.json", users)
	var lists [2][]object
	for channel := range c.Channels() {
		lists[channel%2] = append(lists[channel%2], object{
			"id": fmt.Sprintf("C%08d", channel), "name": Channel(channel), "created": firstMessageS, "creator": ids[0], "members": ids[:c.members(channel)],
		})
		first, count := c.span(channel)
		var day []object
		for n := first; n < count; n++ {
			m := c.message(channel, n)
			day = append(day, m.slack(n))
			if (n+1)%messagesPerDay == 0 || n == count-1 {
				write(Channel(channel)+"/"+time.Unix(firstMessageS, 0).UTC().AddDate(0, 0, n/messagesPerDay).Format(time.DateOnly)+".json", day)
				day = nil
			}
		}
	}
	write("channels.json", lists[0])
	write("groups.json", lists[1])
	if err != nil {
		return err
	}
	return z.Close()
}

func slackProfile(u int) object {
	return object{"real_name": fmt.Sprintf("User %d", u), "display_name": User(u), "email": User(u) + "@example.org"}
}

// slack returns the message with the fields that Slack writes today, including the second copy of the text in blocks.
func (m message) slack(n int) object {
	section := object{"type": "rich_text_section", "elements": []object{{"type": "text", "text": m.text}}}
	out := object{
		"type": "message", "ts": fmt.Sprintf("%d.000100", m.timeS), "user": slackID(m.user), "text": m.text, "team": "T00000001",
		"user_profile": slackProfile(m.user), "blocks": []object{{"type": "rich_text", "block_id": "a1b2c", "elements": []object{section}}},
	}
	if isReply(n) {
		out["thread_ts"] = fmt.Sprintf("%d.000100", m.timeS-24*60*60/messagesPerDay)
	}
	if m.reactor >= 0 {
		out["reactions"] = []object{{"name": "+1", "users": []string{slackID(m.reactor)}, "count": 1}}
	}
	return out
}

// Mattermost writes a Mattermost export as a JSON Lines file, in which the posts of all channels are interleaved.
func (c Config) Mattermost(w io.Writer) error {
	out := bufio.NewWriter(w)
	e := json.NewEncoder(out)
	write := func(kind string, value any) {
		_ = e.Encode(object{"type": kind, kind: value}) // Flush returns the error
	}
	write("version", 1)
	write("team", object{"name": "team", "display_name": "Team", "type": "O"})
	for channel := range c.Channels() {
		write("channel", object{"team": "team", "name": Channel(channel), "display_name": Channel(channel), "type": []string{"O", "P"}[channel%2]})
	}
	for u := range c.Users {
		var channels []object
		for channel := range c.Channels() {
			if u < c.members(channel) {
				channels = append(channels, object{"name": Channel(channel), "roles": "channel_user"})
			}
		}
		write("user", object{"username": User(u), "email": User(u) + "@example.org", "teams": []object{{"name": "team", "channels": channels}}})
	}
	for n := c.PerChannel + c.Added - 1; n >= 0; n-- {
		for channel := range c.Channels() {
			first, count := c.span(channel)
			if n+1 < first || n >= count || isReply(n) {
				continue
			}
			post := c.message(channel, n).mattermost()
			post["team"], post["channel"] = "team", Channel(channel)
			if isReply(n+1) && n+1 < count {
				post["replies"] = []object{c.message(channel, n+1).mattermost()}
			}
			write("post", post)
		}
	}
	return out.Flush()
}

func (m message) mattermost() object {
	out := object{"user": User(m.user), "type": "", "message": m.text, "props": object{}, "create_at": m.timeS * 1000, "edit_at": 0, "is_pinned": false}
	if m.reactor >= 0 {
		out["reactions"] = []object{{"user": User(m.reactor), "emoji_name": "+1", "create_at": m.timeS * 1000}}
	}
	return out
}
