package mcpserver

import (
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
)

const profilesPerRequest = 100

// person is a user in a result. It always has the ID, because anyone can choose any name.
type person struct {
	ID   chat.UserID `json:"id"`
	Name string      `json:"name,omitzero"`
	Bot  bool        `json:"bot,omitzero"`
	Self bool        `json:"self,omitzero" jsonschema:"this is the user for whom you act"`
}

// people has the users that one result names.
type people map[chat.UserID]person

// lookUp returns the given users with their names. If that fails, they have only IDs, because the messages are still of use.
func (c *session) lookUp(ctx context.Context, users []chat.UserID) people {
	found := make(people)
	for _, user := range users {
		found[user] = person{ID: user, Self: user == c.user}
	}
	var ids []string
	for user := range found {
		if chat.ValidUserID(string(user)) { // the sender of an erased message can be empty
			ids = append(ids, string(user))
		}
	}
	for batch := range slices.Chunk(ids, profilesPerRequest) {
		var response struct{ Users []client.Profile }
		if c.api.Do(ctx, backend.Request{Path: "/v1/users", Query: url.Values{"ids": {strings.Join(batch, ",")}}}, &response) != nil {
			break
		}
		for _, p := range response.Users {
			found[p.User] = person{ID: p.User, Name: p.Name, Bot: p.Bot, Self: p.User == c.user}
		}
	}
	return found
}

func (p people) list(users []chat.UserID) (list []person) {
	for _, user := range users {
		list = append(list, p[user])
	}
	return list
}
