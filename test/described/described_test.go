package described

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"
	"uuid"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/oidc"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/account/sso/ssotest"
	"github.com/chatnode/chatnode/wire"
)

// Without a size, many generators choose 32 bits, which cannot hold a timestamp.
func TestIntegersHaveASize(t *testing.T) {
	for _, file := range []string{"api/openapi.json", "ws/asyncapi.json"} {
		conform.Walk(file, conform.Document(file), func(path string, schema map[string]any) {
			if schema["type"] == "integer" && schema["format"] != "int64" && schema["format"] != "int32" {
				t.Errorf(`%s needs "format": "int64"`, path)
			}
		})
	}
}

func TestEveryOperationSucceeds(t *testing.T) {
	require.Long(t)
	w := newWorld(t)
	provider := ssotest.Start(t)
	n := w.initialize(provider)
	defer w.stop(n)

	w.seed(provider)
	w.frames()
	w.liveViews()
	w.run(removals)
	w.run(lists)
	w.operate(n)

	conform.Walk("", conform.Document("api/openapi.json")["paths"], func(path string, operation map[string]any) {
		if _, ok := w.transport.Succeeded.Load(operation["operationId"]); !ok && operation["responses"] != nil {
			t.Errorf("%s has no valid successful response: call it in a script", path[1:])
		}
	})
}

// newWorld returns a world with the variables that the scripts begin with.
func newWorld(t *testing.T) *world {
	t.Helper()
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `<!doctype html><title>Tea</title><meta property="og:description" content="Hot"><meta property="og:site_name" content="Shop">`)
	}))
	t.Cleanup(site.Close)
	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 64, 64))); err != nil {
		t.Fatal(err)
	}
	w := &world{T: t, transport: &conform.Transport{TB: t, Transport: new(http.Transport)}, vars: map[string]any{
		"logo": base64.StdEncoding.EncodeToString(picture.Bytes()),
		"site": site.URL, "png": picture.String(), "room": "conversations/room", "password": "correct horse battery", "uuid": uuid.NewV4().String(),
		"hash": strings.Repeat("ab", 32), "later": time.Now().Add(time.Hour).UnixMilli(), "scim": map[string]any{"token": strings.Repeat("scim", 12)},
		"tls": strings.Replace(site.URL, "http", "https", 1), // deliveries fail; a push target only has to be stored
	}}
	w.previews, w.examples = true, map[string][]example{}
	w.mint(auth.Principal{User: "op", Admin: true})
	w.mint(auth.Principal{User: "bot"})
	return w
}

// seed stores data of every kind.
func (w *world) seed(provider *ssotest.Provider) {
	w.run(signUp)
	w.run(lists) // while they are empty
	w.singleSignOn(provider)
	w.emailNotices()
	w.run(accounts)
	if w.previews {
		w.run(preview)
	}
	w.run(messages)
	w.files()
	w.calls()
	w.run(integrations)
	w.encrypted()
	w.run(moderation)
	w.run(lists)
	w.accountMail()
	w.twoFactor()
}

// initialize starts a node that waits for a cluster, and creates the cluster over HTTP.
func (w *world) initialize(provider *ssotest.Provider) *node.Node {
	cfg := w.config("n1")
	cfg.Auth.Issuers = []node.Issuer{{
		IssuerTokens: node.IssuerTokens{Issuer: provider.URL, Prefix: "staff:"},
		IssuerSSO:    node.IssuerSSO{Name: "Staff", ClientID: ssotest.ClientID, ClientSecretFile: w.file(ssotest.ClientSecret)},
		IssuerSCIM:   node.IssuerSCIM{SCIMTokenFile: w.file(w.get("scim.token"))},
	}}
	cfg.Listen.Peer = must(launch.FreeAddress("127.0.0.1"))
	waiting, started := make(chan string, 1), make(chan *node.Node, 1)
	go func() {
		started <- must(node.New(context.WithoutCancel(w.Context()), cfg, node.Options{Peers: []string{cfg.Listen.Peer}, Waiting: func(at node.Addresses, _ string) {
			select {
			case waiting <- at.ClientURL():
			default:
			}
		}}, discard))
	}()
	w.url = <-waiting
	w.send(must(http.NewRequestWithContext(w.Context(), http.MethodGet, w.url+"/v1/me", nil))) // a waiting node writes its own errors
	w.run(`cluster = op POST admin/init`)
	return <-started
}

func (w *world) singleSignOn(provider *ssotest.Provider) {
	begin := w.url + "/v1/sign-in/staff"
	provider.Allow(begin + "/callback")
	provider.Set("auth0|sue", ssotest.Claims{"name": "Sue", "email": "sue@example.org", "email_verified": true})
	w.run(`user = scim POST /scim/v2/Users {"schemas":["urn:ietf:params:scim:schemas:core:2.0:User"],"userName":"sue","externalId":"auth0|sue"}`)
	browser := ssotest.NewBrowser(w, w.transport)
	browser.Follow(browser.LogIn(browser.Follow(begin), "auth0|sue").String())
	browser.Post(begin+"/callback", browser.LogIn(browser.Follow(begin), "auth0|sue").Query())
	browser.Post(begin+"/logout", url.Values{"logout_token": {provider.LogoutToken(w, "auth0|sue", provider.LastSignIn("auth0|sue"))}})
	w.run(`flow = - POST sign-in/staff/device`)
	provider.Confirm(w, w.get("flow.user_code"), "auth0|sue", true)
	w.run(`
		ticket = - POST sign-in/staff/ticket {"code":"${flow.code}"} until "ticket"
		sue = - POST ticket {"ticket":"${ticket.ticket}"}
		sue GET me
		sue GET profile
		sue GET sessions
		sue GET password
		op GET admin/users/sessions?user=${sue.user}`)

	provider.Set("lou", ssotest.Claims{"name": "Lou", "email": "lou@example.org"})
	proven := browser.Follow(browser.LogIn(browser.Follow(begin+"?link=true&challenge="+oidc.Challenge("secret")), "lou").String())
	w.vars["proof"] = strings.TrimPrefix(proven.Fragment, "settings/sso?code=")
	w.run(`
		op POST admin/users {"user":"lou","password":"$password","admin":false}
		op POST admin/users/link-sso {"prefix":"staff:","users":[{"user":"lou","to":"lou@example.org"},{"user":"nobody"}],"dry_run":true} until "waiting"
		lou = - POST login {"user":"lou","password":"$password"}
		lou POST sign-in/staff/link {"code":"$proof","verifier":"secret"}
		op POST admin/users/unlink-sso {"users":[{"user":"lou"}]} until "unlinked"`)
}

func (w *world) files() {
	w.run(`
		ann PUT profile/picture $png
		ann PUT $room/picture $png
		file = ann POST files/room $png
		ann PUT files/room/${file.file}/preview $png`, "Content-Type", "image/png")
	w.run(`upload = ann POST files/room`, "Tus-Resumable", "1.0.0", "Upload-Length", "6")
	w.run(`
		ann PATCH files/room/${upload.file} tea
		ann HEAD files/room/${upload.file}`, "Tus-Resumable", "1.0.0", "Upload-Offset", "0", "Content-Type", "application/offset+octet-stream")
	w.run(`ann PATCH files/room/${upload.file} pot`, "Upload-Offset", "3", "Content-Type", "application/offset+octet-stream")
	w.run(attachments)
	w.run(`bob GET files/room/${file.file}`, "Range", "bytes=0-9")
	w.run(`op PUT admin/import/old/files/$uuid?user=ida $png`, "Content-Type", "application/octet-stream")
	content, key := []byte(w.get("png")), rows.FileOf("room", &chat.Attachment{File: w.get("file.file")})
	row := rows.File{Key: key, Where: rows.OnNodes, Conv: "room", Size: int64(len(content)), Sum: sha256.Sum256(content)}
	w.run(`op GET admin/backup/file?` + admin.BackupFileQuery(row, false).Encode())
}

func (w *world) encrypted() {
	cfg, conv := client.DefaultConfig(), chat.PrivateID("team")
	cfg.Keys = client.KeysInMemory()
	ann := must(client.Dial(w.Context(), []string{w.url}, client.StaticToken(w.get("ann.token")), cfg))
	defer ann.Close()
	must(ann.Create(w.Context(), client.Conversation{Conv: conv, Title: "Team"}))
	must(ann.Send(w.Context(), client.Message{Conv: conv, Text: "secret"}))
	w.vars["team"], w.vars["keylog"] = conv, chat.KeyLogID("ann")
	w.run(`
		ann GET conversations/$team
		ann GET conversations/$team/messages
		ann GET conversations/$team/entries
		ann POST keys {"of":[{"conv":"$team"},{"conv":"$keylog"}]}
		op GET admin/conversations/$team
		ann POST conversations/$team/keys {"text":"AAAA","seen":2,"boxes":[{"for":"ann","box":"AAAA"}]}`)
}

// frames reads over a WebSocket what the scripts have stored.
func (w *world) frames() {
	for _, caller := range []string{"ann", "app"} {
		dialer, header := websocket.Dialer{Subprotocols: []string{wire.Subprotocol}}, http.Header{"Authorization": {"Bearer " + w.get(caller+".token")}}
		socket, res, err := dialer.DialContext(w.Context(), "ws"+strings.TrimPrefix(w.url, "http")+"/v1/ws", header)
		if err != nil {
			w.Fatal(err)
		}
		for i, fields := range strings.Split(os.Expand(strings.TrimSpace(frames), w.get), "\n") {
			ref := fmt.Sprintf(`"ref":%d`, 100+i)
			text := []byte("{" + ref + "," + fields + "}")
			err := errors.Join(conform.Frame("client", text), socket.SetReadDeadline(time.Now().Add(wait.Timeout)), socket.WriteMessage(websocket.TextMessage, text))
			for answered := false; err == nil && !answered; answered = bytes.Contains(text, []byte(ref)) {
				if _, text, err = socket.ReadMessage(); err == nil {
					err = conform.Frame("node", text)
				}
			}
			if err != nil || caller == "ann" && bytes.Contains(text, []byte(`"type":"error"`)) {
				w.Errorf("%s: %v: %.300s", fields, err, text)
			}
		}
		res.Body.Close()
		socket.Close()
	}
}

// operate changes the cluster. It adds a second node and a front-end, so that the reports include them.
func (w *world) operate(first *node.Node) {
	w.run(groups)
	cfg, join := w.config("n2"), node.Options{JoinPeers: []string{first.Addresses().Peer}}
	cfg.Cluster.JoinToken = w.get("cluster.join_token")
	second := must(node.New(w.Context(), cfg, join, discard))
	defer w.stop(second)
	cfg.NodeID, cfg.DataDir = "f1", w.TempDir()
	defer w.stop(must(node.NewFrontend(w.Context(), cfg, node.Options{Peers: join.JoinPeers}, discard)))
	w.run(cluster)
}
