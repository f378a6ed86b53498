package adminclient

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestEachChangeHasItsOwnKey(t *testing.T) {
	keys := make(chan string, 2)
	node := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { keys <- r.Header.Get("Idempotency-Key") }))
	defer node.Close()
	c := Client{Base: node.URL}
	for range 2 {
		if _, err := c.Fetch(t.Context(), http.MethodPost, UsersPath+"/disable", nil); err != nil {
			t.Fatal(err)
		}
	}
	if first, second := <-keys, <-keys; first == second {
		t.Errorf("both requests have the key %q", first)
	}
}
