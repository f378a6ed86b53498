package node

import (
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/auth/secretfile"
	"github.com/chatnode/chatnode/internal/permanent"
	"github.com/chatnode/chatnode/node/credentials"
	"github.com/chatnode/chatnode/node/reload"
	"github.com/chatnode/chatnode/service/push/provider"
)

// Startable returns the errors that would prevent `chatnode start` from using the configuration. These are the errors
// of [Config.Validate], plus errors for missing or invalid secrets and keys.
func (c Config) Startable() error {
	_, err := givenSecret(c, false)
	errs := []error{c.Validate(), c.checkIssuerFiles(), c.checkBeforeSend(), c.checkEmailPassword(), err}
	_, err = reload.ReadFiles(c.Auth.AcceptSecretFiles)
	errs = append(errs, err)
	if c.Push.Enabled {
		_, err = provider.New(c.Push, nil, nil, nil)
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// givenSecret returns the configured auth secret. In dev mode it returns "" if no secret is configured, so that the
// node generates one.
func givenSecret(c Config, dev bool) (string, error) {
	secret, err := c.Auth.secret()
	switch {
	case err != nil:
		return "", err
	case secret == "" && dev:
		return "", nil
	case secret == "":
		return "", errNoSecret
	case auth.Key([]byte(secret)) == nil:
		return "", fmt.Errorf("auth.secret: the secret has %d bytes but must have at least %d", len(secretfile.Word([]byte(secret))), auth.SecretBytesMin)
	}
	return secret, nil
}

// openAuth sets up token verification. In dev mode, if no secret is configured, it generates a secret and stores it in
// the data directory. The data directory must already be locked and must belong to this node.
func (n *base) openAuth(secret string) (err error) {
	file := n.cfg.Auth.SecretFile
	if secret == "" {
		file = n.dir.Join(DevSecretFile)
		if secret, err = credentials.DevSecret(file); err != nil {
			return err
		}
	}
	if err := n.secrets.Load(secret, file, n.cfg.Auth.AcceptSecretFiles, n.reloader); err != nil {
		return permanent.Error(err)
	}
	if err := n.openBeforeSend(); err != nil {
		return permanent.Error(err)
	}
	if err := n.openEmail(); err != nil {
		return permanent.Error(err)
	}
	if err := n.openIssuers(); err != nil {
		return err
	}
	n.secrets.Trust(n.cluster, n.issuers.verifiers)
	return nil
}

// verifySocket verifies the token of a WebSocket client.
func (n *base) verifySocket(token string) (auth.Principal, error) {
	who, err := n.verifier.Verify(token)
	if err != nil {
		return who, err
	}
	return who, n.accounts.MayConnect(who)
}
