package admin

import (
	"bufio"
	"net/http"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/export"
)

// ExportPath is the endpoint for data exports. The query parameter conv or user selects what to export.
const ExportPath = "/v1/admin/export"

const exportBufferBytes = 32 << 10

// export streams a file in the format of package export. Once the response has started, an error can only be signaled
// by aborting the connection.
func (a *admin) export(w http.ResponseWriter, r *http.Request) error {
	conv, user := chat.ConvID(r.URL.Query().Get("conv")), chat.UserID(r.URL.Query().Get("user"))
	if (conv == "") == (user == "") {
		return chat.E("export", chat.Invalid, "specify either a conversation or a user: "+ExportPath+"?conv=ID or ?user=ID", nil)
	}
	m, err := a.known("export")
	if err != nil {
		return err
	}
	if r.URL.Query().Get("second_account") != "true" {
		if user, err = a.queriedAccount(r); err != nil {
			return err
		}
	}
	stream, err := newResponseStream(w, "export", "application/jsonl")
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(stream, exportBufferBytes)
	from := export.Cluster{ID: m.Cluster, Reader: a.Router, Accounts: a.Accounts, Now: a.Clock.Now}
	var s export.Summary
	if conv != "" {
		s, err = from.Conversation(r.Context(), out, conv)
	} else {
		s, err = from.User(r.Context(), out, user)
	}
	if err == nil {
		err = out.Flush()
	}
	switch {
	case err == nil:
		a.by(r).Info("export completed", "conv", string(conv), "user", string(user), "entries", s.Entries, "sha256", s.SHA256)
	case stream.began:
		a.by(r).Warn("export failed before it was complete", "conv", string(conv), "user", string(user), "err", err)
		panic(http.ErrAbortHandler)
	}
	return err
}
