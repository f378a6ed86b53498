package account_test

import (
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/account"
)

// TestAddressesSignIn: one user's at a time.
func TestAddressesSignIn(t *testing.T) {
	h := open(t, account.Open)
	h.register("ann")
	h.register("bob")
	signIn := func(name string, want chat.UserID, code chat.Code) {
		t.Helper()
		g, err := h.Login(t.Context(), name, password, account.Device{Address: name})
		if chat.CodeOf(err) != code || g.User != want {
			t.Errorf("Login(%s) = %s, %v, want %s, %q", name, g.User, err, want, code)
		}
	}
	add := func(u chat.UserID, address string, want chat.Code) {
		t.Helper()
		if err := h.AddHandle(t.Context(), u, address); chat.CodeOf(err) != want {
			t.Errorf("AddHandle(%s, %.40q) = %v, want %q", u, address, err, want)
		}
	}
	signIn("ann@example.org", "", chat.Unauthenticated)
	add("ann", "Ann@Example.org", chat.OK)
	add("ann", "ann@example.org", chat.OK) // a retry
	add("bob", "ann@example.org", chat.Exists)
	for _, bad := range []string{"", "ann", "@", "a@", "Ann <ann@example.org>", "a b@c", "a@b, c@d", strings.Repeat("a", 99) + "@b"} {
		add("ann", bad, chat.Invalid)
	}
	signIn("ANN@example.org", "ann", chat.OK)
	if all, err := h.Handles(t.Context(), "bob"); err != nil || len(all) != 0 {
		t.Errorf("bob has %q, %v", all, err)
	}
	if err := h.RemoveHandle(t.Context(), "bob", "ann@example.org"); err != nil {
		t.Error(err)
	}
	signIn("ann@example.org", "ann", chat.OK) // it was not his
	if err := h.Delete(t.Context(), "ann"); err != nil {
		t.Fatal(err)
	}
	signIn("ann@example.org", "", chat.Unauthenticated)
	add("bob", "ann@example.org", chat.OK)
	signIn("ann@example.org", "bob", chat.OK)
}
