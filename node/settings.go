package node

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/internal/ops/redact"
)

// shareable returns the settings with secrets hidden. It shows a string setting only if the setting has a command-line
// flag, because flags are public anyway. A new secret setting is therefore hidden by default.
func (c Config) shareable() map[string]any {
	all := make(map[string]any)
	for _, s := range config.Values(c) {
		v := reflect.ValueOf(s.Value)
		switch value := s.Value.(type) {
		case bool, int, int64:
			all[s.Key] = value
		case time.Duration:
			all[s.Key] = value.String()
		default:
			switch {
			case v.IsZero():
				all[s.Key] = nil
			case s.Flag != "":
				all[s.Key] = redact.ToHosts(fmt.Sprint(value))
			default:
				all[s.Key] = redact.Hidden
			}
		}
	}
	return all
}

// WithoutURLCredentials returns the configuration for display. Only before_send.url may have a password, but the other URLs can have a
// token among their parameters, and are also displayed when they are invalid.
func (c Config) WithoutURLCredentials() Config {
	if c.BeforeSend.URL != "" {
		c.BeforeSend.URL = redact.Webhook(c.BeforeSend.URL)
	}
	if c.Email.Validate() != nil { // a valid URL has only the user name
		c.Email.SMTPURL = redact.URL(c.Email.SMTPURL)
	}
	c.Files.S3 = redact.URL(c.Files.S3, "endpoint", "region", "addressing", "credentials", "from")
	urls := []*string{&c.Email.PublicURL, &c.Email.OAuth.TokenURL, &c.Trace.Endpoint}
	c.Auth.Issuers = slices.Clone(c.Auth.Issuers)
	for at := range c.Auth.Issuers {
		i := &c.Auth.Issuers[at]
		urls = append(urls, &i.JWKSURL, &i.PublicURL)
		if strings.Contains(i.Issuer, "://") { // an issuer may also be an email address
			urls = append(urls, &i.Issuer)
		}
	}
	for _, url := range urls {
		*url = redact.URL(*url)
	}
	return c
}
