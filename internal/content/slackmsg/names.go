package slackmsg

import (
	"regexp"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/content/mention"
)

// This file resolves the mentions in a [Request].

var userID = regexp.MustCompile(`^[UW][A-Z0-9]+$`)

// IsUserID reports whether a name has the form of Slack's user IDs.
func IsUserID(name string) bool { return userID.MatchString(name) }

// UserGroupKey returns the additional key that marks a name in [Members] as the handle of a user group. No user ID has its form.
func UserGroupKey(handle chat.UserID) chat.UserID { return "group/" + handle }

// member returns the first member whom one of the names identifies, as it is or in lower case. It returns "" if there is none.
func (r *request) member(names ...string) chat.UserID {
	for _, name := range names {
		if !chat.ValidUserID(name) {
			continue
		}
		for _, user := range []chat.UserID{chat.UserID(name), chat.UserID(strings.ToLower(name))} {
			if member := r.members[user]; member != "" {
				return member
			}
			r.members[user] = ""
		}
	}
	return ""
}

// notify records a mention. Members displace other users from a full list. The list keeps one member too many as a sign of overflow.
func (d *document) notify(user chat.UserID) {
	users := d.result.Mentions
	if len(users) > chat.MentionsMax || slices.Contains(users, user) {
		return
	}
	if users = append(slices.Clip(users), user); len(users) > chat.MentionsMax {
		users = slices.DeleteFunc(users, func(u chat.UserID) bool { return d.request.members[u] == "" })
	}
	d.result.Mentions = users
}

// mentionMember returns the text for <@id> or <@id|label>. The label helps if the ID is that of a Slack user who was not imported.
func (d *document) mentionMember(id, label string) string {
	user := d.request.member(id, label)
	if user == "" {
		d.request.unreached = append(d.request.unreached, firstName(label, id))
	}
	if user == "" && label == "" && chat.ValidUserID(id) {
		user = chat.UserID(id)
	}
	if user == "" {
		return "@" + firstName(label, id)
	}
	d.notify(user)
	return "@" + string(user)
}

// userGroup returns the text for a mention of a user group. In a request, it notifies the user group whose handle is the label.
func (d *document) userGroup(id, label string) string {
	name := firstName(strings.TrimPrefix(label, "@"), id)
	if d.request == nil {
		return "@" + name
	}
	if handle := d.request.member(name); d.request.members[UserGroupKey(handle)] != "" {
		d.notify(handle)
	} else {
		d.request.unreached = append(d.request.unreached, name)
	}
	return "@" + name
}

// setLinkNames decides whether a plain @name is a mention, until the returned function is called. In an export it never is.
func (d *document) setLinkNames(on bool) (restore func()) {
	before := d.linkNames
	d.linkNames = on && d.request != nil
	return func() { d.linkNames = before }
}

// mentionNames records the plain mentions in a text without code and links. Words such as @timestamp that name no member are only text.
func (d *document) mentionNames(prose string) {
	mention.Scan[mention.Person](prose, nil, func(from, to int, _ chat.UserID) {
		word := strings.TrimLeft(prose[from:to], mention.AtSigns)
		if mention.Audience(word) != "" {
			d.broadcast(strings.ToLower(word))
		} else if user := d.request.member(word); user != "" {
			d.notify(user)
		} else {
			d.request.addWord(word)
		}
	})
}

// addWord records a plain @word that names no member. It may still be the ID of a user who is not in the conversation.
func (r *request) addWord(word string) {
	name := chat.UserID(strings.ToLower(word))
	if chat.ValidUserID(string(name)) && len(r.words) < chat.MentionsMax && !slices.Contains(r.words, name) {
		r.words = append(r.words, name)
	}
}

// proseOf returns the ordinary text of a line that [document.inline] has split, with NUL in place of code, links and references.
func proseOf(spans []span, special []bool) string {
	var prose strings.Builder
	for i, s := range spans {
		if special[i] {
			s.text = "\x00"
		}
		prose.WriteString(s.text)
	}
	return strings.ReplaceAll(prose.String(), "&lt;@", "\x00") // the sender has escaped this mention
}
