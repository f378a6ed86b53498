//go:build e2e

package imports

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"uuid"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestWebhooksMentionImportedUsersByTheirSlackIDs(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Groups: 4}))
	c.run(t, 0, room(t, "earlier", "", "cy", said(1, "cy", "hi"))...)
	users := []string{`{"id":"U1","name":"eve"},{"id":"U2","name":"outsider"}`}
	var mapping strings.Builder
	for i := range 50 { // an existing account gets many IDs at once
		users = append(users, fmt.Sprintf(`{"id":"W%d","name":"former%[1]d"}`, i))
		fmt.Fprintf(&mapping, "W%d,cy\n", i)
	}
	c.run(t, 0, "import", "slack", userMap(t, mapping.String()), folder(t, map[string]string{
		"users.json": "[" + strings.Join(users, ",") + "]", "channels.json": `[{"id":"C1","name":"ops","members":["U1","W0"]}]`,
	}))
	var hook chat.IncomingWebhook
	create := backend.Request{Method: http.MethodPost, Path: "/v1/conversations/ops/incoming", Body: object{"name": "Alerts"}, Key: uuid.NewV4().String()}
	must(t, c.app.Do(t.Context(), create, &hook))
	must(t, c.app.Do(t.Context(), backend.Request{Method: http.MethodPost, Path: hook.Path, Body: object{"text": "<@U1> <@W0> <@W49> <@U2>"}}, nil))

	contains(t, c.get(t, "eve", "/v1/conversations/ops/messages"), `@eve @cy @cy @U2\n\n[Not notified: U2]`)
	for _, member := range []chat.UserID{"eve", "cy"} {
		contains(t, c.get(t, member, "/v1/feed"), `"mentions":1`)
	}
}
