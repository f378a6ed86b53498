package backend_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
)

func TestRedirectedWriteIsNotASuccess(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, `{"conv":"tea"}`) }))
	defer node.Close()
	proxy := httptest.NewServer(http.RedirectHandler(node.URL, http.StatusMovedPermanently))
	defer proxy.Close()
	app, err := backend.New(backend.Config{Addresses: []string{proxy.URL}, Token: client.StaticToken("token"), HTTP: proxy.Client()})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := app.DeleteConversation(t.Context(), "tea"); chat.CodeOf(err) != chat.Invalid || !strings.Contains(err.Error(), "redirected") {
		t.Errorf("DeleteConversation = %v, want an error about the redirect", err)
	}
}
