package account_test

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/email/emailtest"
)

func (m *mailing) awaitOutbox(u chat.UserID, emails int) (o user.Outbox) {
	m.t.Helper()
	wait.True(m.t, "the outbox has the expected length", func() bool {
		view, _ := m.store.View(1)
		o, _ = user.ReadOutbox(view, 1, u)
		return len(o.Emails) == emails
	})
	return o
}

func TestQueuedEmailsSurviveRestart(t *testing.T) {
	m := openMailing(t)
	m.want(chat.OK, m.VouchAddress(t.Context(), "ann", annAddress))
	m.want(chat.OK, m.RequestReset(t.Context(), account.MailRequest{To: annAddress}))
	_, err := m.Register(t.Context(), account.Registration{Name: "bob", Password: password, Email: "bob@example.org"}, account.Device{})
	m.want(chat.OK, err)
	for _, u := range []chat.UserID{"ann", "bob"} {
		if row := fsm.Write(nil, m.awaitOutbox(u, 1)); bytes.Contains(row, []byte("example.org")) {
			t.Errorf("the address or the link is stored in the clear: %q", row)
		}
	}
	m.stop()
	m.wait(2 * time.Hour) // longer than a password link is valid
	m.Service = account.New(m.deps)
	m.start()
	m.sendQueued()
	m.want(chat.OK, m.reset(m.nextLink(annAddress), 1))
	m.want(chat.OK, m.confirm("bob", m.nextLink("bob@example.org")))
	m.awaitOutbox("ann", 0)
	m.awaitOutbox("bob", 0)
}

func TestQueuedResetEndsWithTheAddress(t *testing.T) {
	m := openMailing(t)
	m.want(chat.OK, m.VouchAddress(t.Context(), "ann", annAddress))
	m.want(chat.OK, m.RequestReset(t.Context(), account.MailRequest{To: annAddress}))
	m.awaitOutbox("ann", 1)
	m.want(chat.OK, m.RemoveHandle(t.Context(), "ann", annAddress))
	m.sendQueued()
	m.awaitOutbox("ann", 0)
	if len(m.smtp.Mail()) > 0 {
		t.Errorf("a removed address got %s", m.smtp.Mail()[0].Text)
	}
}

func TestVerificationOutlastsThrottling(t *testing.T) {
	smtp := emailtest.Start(t, emailtest.Options{}) // outside the bubble, whose clock stands still during an SMTP session
	synctest.Test(t, func(t *testing.T) {
		m := &mailing{smtp: smtp}
		m.house = open(t, account.Open, func(d *account.Deps) { d.Mailer = smtp.Mailer(t); m.deps = *d })
		m.start()
		m.register("ann")
		smtp.Refuse(".", emailtest.AmazonSES.TooFast)
		m.want(chat.OK, m.request("ann", annAddress))
		m.awaitOutbox("ann", 1)
		smtp.Refuse(".", "")
		m.sendQueued()
		m.awaitOutbox("ann", 0)
		m.want(chat.OK, m.confirm("ann", smtp.Mail()[0].Links[0]))
	})
}
