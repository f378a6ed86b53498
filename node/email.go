package node

import "github.com/chatnode/chatnode/service/email"

// Email configures outgoing email.
type Email = email.Config

// openEmail creates the mailer, if email is configured, and watches its password file. All email leaves through this mailer.
func (n *base) openEmail() (err error) {
	if n.mailer, err = email.New(n.cfg.Email, n.deliveryPaused); n.mailer == nil {
		return err
	}
	if file := n.cfg.Email.PasswordFile; file != "" {
		return n.reloader.Load("email.password_file", []string{file}, func(contents [][]byte) error { return n.mailer.SetPassword(contents[0]) })
	}
	return nil
}
