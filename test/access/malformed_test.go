package access

import (
	"strings"
	"testing"
)

func TestMalformedRequestsDoNotMeanAll(t *testing.T) {
	t.Parallel()
	c := start(t)
	c.editedMessage(t, "edited")
	c.must(t, "ann", "tea", &verb{method: "PUT", path: teaPath + "/messages/3/reaction", fields: `{"text":"👍"}`})
	before := c.plainRequest(t, "ann", "GET", teaPath+"/entries", "")
	inviting := func(fields string) *verb {
		return &verb{"POST", teaPath + "/invitations", "invite", "{" + fields + "}", ""}
	}
	for v, words := range map[*verb]string{
		inviting(`"use":0,"code":"0123456789abcdef"`):                                          "did you mean",
		inviting(`"maxUses":1`):                                                                "did you mean",
		inviting(`"Role":"reader"`):                                                            "did you mean",
		inviting(`"expires_ms":1`):                                                             "did you mean",
		inviting(`"guests":true`):                                                              `did you mean \"guest\"`,
		inviting(`"isGuest":true`):                                                             `did you mean \"guest\"`,
		inviting(`"readOnly":true`):                                                            `did you mean \"role\"`,
		creating(`"kind":"channel","polcy":"from_join"`):                                       `did you mean \"policy\"`,
		creating(`"kind":"channel","max_members":2`):                                           `did you mean \"members_max\"`,
		{"PATCH", teaPath, "alter", `{"title":"Tea","private":true}`, ""}:                      `did you mean \"open\"`,
		{"PATCH", teaPath, "alter", `{"title":"Tea","posts":"admins"}`, ""}:                    `did you mean \"post\"`,
		{"PATCH", teaPath, "alter", `{"title":"Tea","retention":86400000}`, ""}:                `did you mean \"retention_ms\"`,
		{"POST", "/v1/marks", "mark", `{"marks":[{"conv":"tea","read":3,"privat":true}]}`, ""}: `did you mean \"private\"`,
		inviting(`"role":""`):                                                                  "role",
		inviting(`"role":"none"`):                                                              "role",
		creating(`"kind":"channel","posts":"admins"`):                                          "did you mean",
		changing(`{"user":"bob","rol":"admin"}`):                                               "role",
		changing(`{"user":"bob","role":""}`):                                                   "role",
		changing(`{"user":"bob","role":null}`):                                                 "role",
		{"DELETE", teaPath, "delete", `{"target":3}`, ""}:                                      "whole conversation",
		{"DELETE", teaPath, "delete", `{"seq":3}`, ""}:                                         "whole conversation",
		{"POST", teaPath + "/answers/read", "mark_thread", `{"read":5,"thread":3}`, ""}:        "did you mean",
		{"POST", teaPath + "/answers/read", "mark_thread", `{"read":5,"target":0}`, ""}:        "all threads",
		{"PUT", teaPath + "/messages/3/reaction", "react", `{"text":"🎉","acton":"add"}`, ""}:   "did you mean",
		{"PUT", teaPath + "/messages/3/reaction", "react", `{"emoji":"🎉"}`, ""}:                "did you mean",
		{"PUT", "/v1/drafts/tea", "draft", `{"txet":"hello"}`, ""}:                             "did you mean",
	} {
		c.refused(t, "ann", "tea", v, words)
	}
	for _, r := range [][3]string{
		{"DELETE", teaPath + "/messages/"}, {"DELETE", teaPath + "/messages/0"}, {"DELETE", teaPath + "/messages//pin"}, {"DELETE", teaPath + "?seq=3"},
		{"DELETE", teaPath + "/bans/"}, {"DELETE", teaPath + "/invitations/"}, {"DELETE", teaPath + "/incoming/"},
		{"DELETE", "/v1/sessions/"}, {"DELETE", "/v1/devices//push"}, {"DELETE", "/v1/settings/"}, {"DELETE", "/v1/addresses/"},
		{"POST", teaPath + "/erase", `{}`}, {"PUT", "/v1/profile", "null"}, {"PUT", teaPath + "/bans/bob", `{"duration":1000}`},
		{"GET", "/v1/search?q=zebra&conv="}, {"GET", "/v1/search?q=zebra&from="},
	} {
		if got := c.plainRequest(t, "ann", r[0], r[1], r[2]); !strings.HasPrefix(got, "4") {
			t.Errorf("%v: got %s, want a rejection", r, got)
		}
	}
	if after := c.plainRequest(t, "ann", "GET", teaPath+"/entries", ""); after != before {
		t.Errorf("the conversation has changed: %s", after)
	}
	c.must(t, "ann", "tea", inviting(`"uses":1,"user":"bob","comment":"other unknown fields are ignored"`))
}
