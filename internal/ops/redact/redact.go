// Package redact removes credentials from URLs before they are printed or logged. It works on text, because the URLs that need it most are
// the malformed ones that an error message quotes.
package redact

import (
	"regexp"
	"strings"
)

// Hidden is shown in the place of a secret.
const Hidden = "(hidden)"

var (
	anyURL    = regexp.MustCompile(`(?i)\b([a-z][a-z0-9+]*://)(?:\S*@)?([^\s/?#"]*)[^\s"]*`)
	userInfo  = regexp.MustCompile(`(?s)^([A-Za-z][A-Za-z0-9+]*://)?.*@`) // up to the last @, because a password may be unescaped
	parameter = regexp.MustCompile(`[?&#][^&#]+`)
)

// ToHosts reduces each URL in a text to its scheme and host, because the rest may contain a password or the secret path of a webhook.
func ToHosts(text string) string { return anyURL.ReplaceAllString(text, "$1$2") }

// URL hides the user name, the password and the parameters of a URL, except for the parameters that are named as public.
func URL(url string, public ...string) string {
	url = userInfo.ReplaceAllString(url, "${1}"+Hidden+"@")
	return parameter.ReplaceAllStringFunc(url, func(p string) string {
		for _, name := range public {
			if strings.HasPrefix(p[1:], name+"=") {
				return p
			}
		}
		return p[:1] + Hidden
	})
}

// Webhook is like [URL], and also hides the path, which many services use as the credential.
func Webhook(url string) string {
	url = URL(url)
	_, rest, hasScheme := strings.Cut(url, "://")
	if !hasScheme {
		return Hidden
	}
	if _, path, _ := strings.Cut(rest, "/"); path != "" {
		return strings.TrimSuffix(url, path) + Hidden
	}
	return url
}
