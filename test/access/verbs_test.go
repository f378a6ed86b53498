package access

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// verb is one thing to do, as a request and as a frame: both have the same fields. In them
// ME stands for the caller, and CONV for the conversation. {seq} in a path is the target, {user} is tom,
// and {invitation} is the ID of the conversation's invitation.
type verb struct {
	method, path string // "" where there is only the frame
	frame        string // "" where there is only the request
	fields       string
	effect       string // is in the info of the owner afterwards, or, behind a minus, is not
}

const invitation = `"code":"an-invitation-of-these-tests","role":"reader"`

var invitationID = fmt.Sprintf("%x", sha256.Sum256([]byte("an-invitation-of-these-tests")))

// with gives the fields as a user sends them.
func (v *verb) with(user, conv string) string {
	return strings.NewReplacer("ME", user, "CONV", conv).Replace(v.fields)
}

var verbs = map[string]verb{
	"history":    {"GET", "/v1/conversations/{conv}/entries", "history", `{"after":0}`, ""},
	"long poll":  {"GET", "/v1/conversations/{conv}/entries", "", `{"after":6,"wait":"1ms"}`, ""},
	"subscribe":  {"", "", "subscribe", `{"from":1}`, ""},
	"info":       {"GET", "/v1/conversations/{conv}", "info", `{}`, ""},
	"proof":      {"GET", "/v1/conversations/{conv}/proof", "proof", `{"seq":1}`, ""},
	"proof of 6": {"GET", "/v1/conversations/{conv}/proof", "proof", `{"seq":6}`, ""},

	"send": {"POST", "/v1/conversations/{conv}/messages", "send", `{"text":"new"}`, `"head":7`},

	"messages": {"GET", "/v1/conversations/{conv}/messages", "", `{"after":0}`, ""},
	"edit":     {"PATCH", "/v1/conversations/{conv}/messages/{seq}", "edit", `{"target":6,"text":"new"}`, `"head":7`},
	"react":    {"PUT", "/v1/conversations/{conv}/messages/{seq}/reaction", "react", `{"target":6,"text":"👍"}`, `"head":7`},
	"erase":    {"DELETE", "/v1/conversations/{conv}/messages/{seq}", "erase", `{"target":6}`, `"head":7`},

	"upload":    {"POST", "/v1/files/{conv}", "", "bytes", ""},
	"report":    {"POST", "/v1/conversations/{conv}/messages/{seq}/report", "", `{"reason":"spam"}`, ""},
	"erase all": {"POST", "/v1/conversations/{conv}/erase", "", `{"user":"tom"}`, `"head":7`},

	"list members": {"GET", "/v1/conversations/{conv}/members", "", `{}`, ""},
	"add emoji":    {"PUT", "/v1/conversations/{conv}/messages/{seq}/reaction", "react", `{"target":6,"text":"👍","action":"add"}`, `"head":7`},
	"remove emoji": {"PUT", "/v1/conversations/{conv}/messages/{seq}/reaction", "react", `{"target":6,"text":"👍","action":"remove"}`, ""},
	"who reacted":  {"GET", "/v1/conversations/{conv}/messages/{seq}/reactions", "reactions", `{"target":6}`, ""},
	"no preview":   {"DELETE", "/v1/conversations/{conv}/messages/{seq}/preview", "drop_preview", `{"target":6}`, `"head":7`},
	"forward 6":    {"POST", "/v1/conversations/{conv}/messages", "send", `{"forward":{"conv":"CONV","seq":6}}`, `"head":7`},

	"thread of 6": {"GET", "/v1/conversations/{conv}/messages/{seq}/thread", "history", `{"target":6,"after":0,"view":"thread"}`, ""},
	"pins":        {"GET", "/v1/conversations/{conv}/pins", "history", `{"view":"pinned"}`, ""},
	"pin for all": {"PUT", "/v1/conversations/{conv}/messages/{seq}/pin", "pin", `{"target":6}`, `"pinned":[6]`},
	"unpin":       {"DELETE", "/v1/conversations/{conv}/messages/{seq}/pin", "unpin", `{"target":6}`, ""},

	"timeline":      {"GET", "/v1/conversations/{conv}/timeline", "history", `{"after":0,"view":"timeline"}`, ""},
	"answers":       {"GET", "/v1/conversations/{conv}/answers", "history", `{"view":"answers"}`, ""},
	"answer 6":      {"POST", "/v1/conversations/{conv}/messages", "send", `{"text":"new","target":6,"only":"thread"}`, `"head":7`},
	"following 6":   {"GET", "/v1/conversations/{conv}/messages/{seq}/follow", "thread", `{"target":6}`, ""},
	"follow 6":      {"PUT", "/v1/conversations/{conv}/messages/{seq}/follow", "follow", `{"target":6}`, ""},
	"unfollow 6":    {"DELETE", "/v1/conversations/{conv}/messages/{seq}/follow", "unfollow", `{"target":6}`, ""},
	"see 6":         {"PUT", "/v1/conversations/{conv}/messages/{seq}/seen", "mark_seen", `{"target":6}`, ""},
	"read threads":  {"POST", "/v1/conversations/{conv}/answers/read", "mark_thread", `{"read":6}`, ""},
	"reacted":       {"GET", "/v1/conversations/{conv}/reacted", "history", `{"view":"reacted"}`, ""},
	"read reacted":  {"POST", "/v1/conversations/{conv}/reacted/read", "mark_reactions", `{"read":6}`, ""},
	"call everyone": {"POST", "/v1/conversations/{conv}/messages", "send", `{"text":"@all","everyone":"all"}`, `"head":7`},
	"only mentions": {"PATCH", "/v1/feed/{conv}", "set", `{"notify":"mentions"}`, ""},

	"read to 6":    {"POST", "/v1/marks", "mark", `{"marks":[{"conv":"CONV","read":6}]}`, ""},
	"see who read": {"GET", "/v1/conversations/{conv}/marks", "", `{}`, ""},
	"pin":          {"PATCH", "/v1/feed/{conv}", "", `{"pinned":true}`, ""},
	"mute":         {"PATCH", "/v1/feed/{conv}", "", `{"muted_until":4000000000000}`, ""},
	"block":        {"PATCH", "/v1/feed/{conv}", "", `{"blocked":true}`, ""},
	"unblock":      {"PATCH", "/v1/feed/{conv}", "", `{"blocked":false}`, ""},

	"add a reader":    members(`{"user":"new","role":"reader"}`, `{"user":"new","role":"reader"`),
	"add an admin":    members(`{"user":"new","role":"admin"}`, `{"user":"new","role":"admin"`),
	"add a member":    members(`{"user":"tom","role":"writer"}`, ""),
	"remove a writer": members(`{"user":"tom","role":"none"}`, `-"tom"`),
	"remove an admin": members(`{"user":"tim","role":"none"}`, `-"tim"`),
	"remove a former": members(`{"user":"gus","role":"none"}`, ""),
	"change a role":   members(`{"user":"tom","role":"reader"}`, `{"user":"tom","role":"reader"`),
	"hand over":       members(`{"user":"tom","role":"owner"},{"user":"ME","role":"admin"}`, `{"user":"tom","role":"owner"`),
	"leave":           members(`{"user":"ME","role":"none"}`, `-"ME"`),

	"ban a writer":   {"PUT", "/v1/conversations/{conv}/bans/{user}", "", `{"reason":"spam"}`, `-"tom"`},
	"ban an admin":   {"PUT", "/v1/conversations/{conv}/bans/tim", "", `{}`, `-"tim"`},
	"unban":          {"DELETE", "/v1/conversations/{conv}/bans/{user}", "", `{}`, ""},
	"restrict":       {"PUT", "/v1/conversations/{conv}/restrictions/{user}", "", `{"duration_ms":60000}`, `"head":7`},
	"restrict admin": {"PUT", "/v1/conversations/{conv}/restrictions/tim", "", `{"duration_ms":60000}`, ""},
	"unrestrict":     {"DELETE", "/v1/conversations/{conv}/restrictions/{user}", "", `{}`, ""},
	"list bans":      {"GET", "/v1/conversations/{conv}/restrictions", "", `{}`, ""},
	"link of a user": {"GET", "/v1/conversations/{conv}/invitations", "", `{"user":"tom"}`, ""},
	"revoke a link":  {"DELETE", "/v1/conversations/{conv}/invitations/{invitation}", "", `{}`, `"head":6`},

	"set a picture": {"PUT", "/v1/conversations/{conv}/picture", "", "GIF89a\x01\x00\x01\x00\x00\x00\x00;", `/picture?v=`},
	"no picture":    {"DELETE", "/v1/conversations/{conv}/picture", "", `{}`, `"head":7`},

	"join":            {"POST", "/v1/conversations/{conv}/join", "accept", `{"listed":true}`, `{"user":"ME","role":"writer"`},
	"list":            {"PATCH", "/v1/conversations/{conv}", "alter", `{"open":true,"listed":true}`, `"listed":true`},
	"show history":    alter(`"policy":"all"`),
	"hide history":    alter(`"policy":"from_join"`),
	"share history":   {"PATCH", "/v1/conversations/{conv}", "alter", `{"policy":"all","share_history":true}`, `"policy":"all"`},
	"members invite":  alter(`"invite":"members"`),
	"members use all": alter(`"everyone":"members"`),
	"set data":        alter(`"data":{"order":17}`),

	"rename":         alter(`"title":"New"`),
	"set the topic":  alter(`"topic":"New"`),
	"slow down":      alter(`"slow_ms":1000`),
	"open":           alter(`"open":true`),
	"close":          {"PATCH", "/v1/conversations/{conv}", "alter", `{"open":false}`, `-"open"`},
	"delete":         {"DELETE", "/v1/conversations/{conv}", "delete", `{}`, `"code":"not_found"`},
	"invite":         {"POST", "/v1/conversations/{conv}/invitations", "invite", `{"role":"writer"}`, ""},
	"add a webhook":  {"POST", "/v1/conversations/{conv}/incoming", "", `{"name":"Alerts"}`, ""},
	"list webhooks":  {"GET", "/v1/conversations/{conv}/incoming", "", `{}`, ""},
	"accept":         {"POST", "/v1/conversations/{conv}/accept", "accept", `{"code":"an-invitation-of-these-tests"}`, `{"user":"ME","role":"reader"`},
	"accept a guess": {"POST", "/v1/conversations/{conv}/accept", "accept", `{"code":"a-guess-at-an-invitation"}`, ""},
}

func members(changes, effect string) verb {
	return verb{"POST", "/v1/conversations/{conv}/members", "members", `{"changes":[` + changes + `]}`, effect}
}

func alter(change string) verb {
	return verb{"PATCH", "/v1/conversations/{conv}", "alter", "{" + change + "}", change}
}
