//go:build e2e

package push

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// sendFiles sends a message that has attachments but no text, so that the server writes the text of its notification.
func sendFiles(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, conv string, count int) chat.Seq {
	t.Helper()
	files := slices.Repeat([]chat.Attachment{{Name: "plan.pdf", URL: "https://files.example.org/plan.pdf"}}, count)
	var ack struct{ Seq chat.Seq }
	call(t, c, n, "ann", http.MethodPost, "/v1/conversations/"+conv+"/messages", clientID(fmt.Sprint(conv, count)), map[string]any{"attachments": files}, &ack)
	return ack.Seq
}

// TestEachDeviceIsNotifiedInItsLanguage sends the same messages to several browsers of one user. It kills each node in turn, so every
// Raft group gets a new leader, which must read the locales from its own replica.
func TestEachDeviceIsNotifiedInItsLanguage(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	c := start(t, s, 3)
	var server struct{ Key string }
	call(t, c, c.Nodes[0], "bob", http.MethodGet, "/v1/devices/laptop/push", "", nil, &server)

	formats := make(map[string]string) // the expected text, by device
	register := func(device, locale, format string) {
		target := s.Subscribe(t, device, server.Key)
		target.Site, target.Locale = "", locale
		call(t, c, c.Nodes[0], "bob", http.MethodPut, "/v1/devices/"+device+"/push", "", target, nil)
		formats[device] = format
	}
	count := 1
	notifyThrough := func(n *clustertest.Node) {
		t.Helper()
		count++
		seq := sendFiles(t, c, n, "tea", count)
		for device, format := range formats {
			d := s.Await(t, device, func(d pushtest.Delivery) bool { return d.Path == "/"+device && d.Notice.Seq == seq })
			if want := fmt.Sprintf(format, count); d.Notice.Text != want {
				t.Errorf("the %s received %s, want the text %q", device, d.Payload, want)
			}
		}
	}

	register("laptop", "de-AT", "%d Dateien")
	register("phone", "zh-CN", "%d 个文件")
	register("tablet", "tlh", "%d files") // a language without a catalog
	register("desktop", "", "%d files")
	create(t, c, c.Nodes[0], "tea", "bob")
	notifyThrough(c.Nodes[0])

	for i, n := range c.Nodes {
		n.Kill(t)
		notifyThrough(c.Nodes[(i+1)%len(c.Nodes)])
		n.Start(t)
		c.WaitHealthy(t)
	}

	register("laptop", "es_MX", "%d archivos")
	notifyThrough(c.Nodes[0])
}

func TestGoSDKManagesSubscription(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	c := start(t, s, 1)
	n := c.Nodes[0]
	cfg := client.DefaultConfig()
	cfg.Device = "phone"
	bob, err := client.Dial(t.Context(), []string{n.URL()}, client.StaticToken(c.Token(t, "bob")), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = bob.Close() }()
	expect := func(err error, want client.PushSubscription) {
		t.Helper()
		var got client.PushSubscription
		call(t, c, n, "bob", http.MethodGet, "/v1/devices/phone/push", "", nil, &got)
		want.Secret = "" // the server never returns it
		if err != nil || got != want {
			t.Fatalf("the server has %+v (error: %v), want %+v", got, err, want)
		}
	}

	subscription := client.PushSubscription{Kind: "hook", Endpoint: s.URL + "/bob", Secret: "0123456789abcdef", Notices: true, Locale: "pt-BR"}
	expect(bob.SetPushSubscription(t.Context(), subscription), subscription)
	expect(bob.DeletePushSubscription(t.Context()), client.PushSubscription{})
}
