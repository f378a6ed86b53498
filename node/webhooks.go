package node

import (
	"log/slog"

	"github.com/chatnode/chatnode/node/reload"
	"github.com/chatnode/chatnode/service/beforesend"
	"github.com/chatnode/chatnode/service/incoming"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/writes"
)

// BeforeSend configures the webhook that can reject or rewrite messages before they are stored.
type BeforeSend = beforesend.Config

// loadBeforeSend reads the secrets of the before-send webhook, if one is configured, and reloads them when their file changes.
func loadBeforeSend(c BeforeSend, webhook *beforesend.Webhook, watcher *reload.Watcher) error {
	if c.URL == "" || c.SecretFile == "" {
		return nil
	}
	return watcher.Load("before_send.secret_file", []string{c.SecretFile}, func(contents [][]byte) error { return webhook.SetSecrets(contents[0]) })
}

// checkBeforeSend returns an error if the secrets of the before-send webhook cannot be used.
func (c Config) checkBeforeSend() error {
	return loadBeforeSend(c.BeforeSend, beforesend.New(c.BeforeSend, nil, nil, slog.Default()), reload.NewWatcher(slog.Default()))
}

// openBeforeSend creates the before-send webhook. It runs before the process reports its status, which includes the webhook's settings.
func (n *base) openBeforeSend() error {
	n.beforeSend = beforesend.New(n.cfg.BeforeSend, n.how.Machine.Network, n.clock, n.log)
	return loadBeforeSend(n.cfg.BeforeSend, n.beforeSend, n.reloader)
}

// startBeforeSend returns the before-send webhook, or nil if none is configured.
func (n *base) startBeforeSend() writes.BeforeSend {
	n.beforeSend.RegisterMetrics(n.metrics.Registry)
	n.onStop("before-send webhook", n.beforeSend.Close)
	if n.cfg.BeforeSend.URL == "" {
		return nil
	}
	return n.beforeSend
}

// incomingWebhooks returns the service behind the routes of incoming webhooks.
func (n *base) incomingWebhooks(deps *session.Deps) *incoming.Service {
	return incoming.New(incoming.Deps{
		Backend: deps.Backend, BeforeSend: deps.Sender.BeforeSend(), Live: n.accounts.Live, Creators: n.accounts, UserGroups: deps.Sender.UserGroups(),
		Identities: n.identities(), Derive: func(input []byte) string { return n.secrets.Signer().Derive("incoming webhook", input) },
	})
}
