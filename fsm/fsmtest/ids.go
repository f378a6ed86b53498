package fsmtest

import (
	"regexp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// ProviderUsers contains the user "ann" and user IDs in the formats that identity providers issue. Those formats require
// feature level 2.
var ProviderUsers = []chat.UserID{
	"ann",
	"auth0|5f7c8ec7c33c6c004bbafe82",
	"f3b5a9e0-6d3c-4c0e-9a54-2f1d6c1b7a10",
	"google-oauth2|103547991597142817347",
	"a.person.with.a.long.name@a-department.of-some-university.example.org",
}

var (
	userOfLevel1 = regexp.MustCompile(`^[A-Za-z0-9_.:@+-]{1,30}$`)
	userOfLevel2 = regexp.MustCompile(`^[!$&'()*+.0-9:;<=>@A-Z\[\]^_` + "`" + `a-z{|}-]{1,120}$`)
)

// user reports whether id is a valid user ID at the model's current feature level.
func (m *Model) user(id chat.UserID) bool {
	if m.level < fsm.Level2 {
		return userOfLevel1.MatchString(string(id))
	}
	return userOfLevel2.MatchString(string(id))
}

func directBody(a, b chat.UserID) chat.Body {
	return chat.Body{
		Kind: chat.Direct, Policy: chat.FromJoin, MembersMax: 2,
		Changes: slices.Compact([]chat.Change{{User: a, Role: chat.Writer}, {User: b, Role: chat.Writer}}),
	}
}
