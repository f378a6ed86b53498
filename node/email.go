package node

import (
	"log/slog"

	"github.com/chatnode/chatnode/node/reload"
	"github.com/chatnode/chatnode/service/email"
)

// Email configures outgoing email.
type Email = email.Config

// loadMailer returns the mailer, or nil if email is disabled. It reloads the password when its file changes.
func loadMailer(c Email, paused func() error, watcher *reload.Watcher) (*email.Mailer, error) {
	m, err := email.New(c, paused)
	if err != nil || c.PasswordFile == "" {
		return m, err
	}
	return m, watcher.Load("email.password_file", []string{c.PasswordFile}, func(contents [][]byte) error { return m.SetPassword(contents[0]) })
}

// checkEmailPassword returns an error if the settings are valid, but the password file cannot be used.
func (c Config) checkEmailPassword() (err error) {
	if c.Email.Validate() == nil {
		_, err = loadMailer(c.Email, nil, reload.NewWatcher(slog.Default()))
	}
	return err
}

// openEmail creates the only mailer of the process, so no feature can send email from a restore test.
func (n *base) openEmail() (err error) {
	n.mailer, err = loadMailer(n.cfg.Email, n.deliveryPaused, n.reloader)
	n.mailer.RegisterMetrics(n.metrics)
	return err
}
