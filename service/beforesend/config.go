package beforesend

import (
	"errors"
	"fmt"
	"net/url"
	"time"
)

// Config holds the settings under "before_send".
type Config struct {
	URL        string        `json:"url" help:"URL of a webhook that can reject or rewrite every message before it is stored"`
	SecretFile string        `json:"secret_file" help:"file with the Standard Webhooks secret (whsec_...) that signs before-send requests; one per line"`
	Timeout    time.Duration `json:"timeout" help:"maximum time to wait for a response from the before-send webhook"`
	OnFailure  string        `json:"on_failure" help:"what to do if the before-send webhook fails: retry (the sender gets busy) or allow"`
	MaxCalls   int           `json:"max_calls" help:"maximum number of concurrent requests from this process to the before-send webhook"`
}

// Values of Config.OnFailure.
const (
	Retry = "retry"
	Allow = "allow"
)

const reject = "reject" // replaces OnFailure if the endpoint rejects the request

const (
	timeoutMax  = 10 * time.Second // clients assume that a node is unresponsive if it takes much longer
	maxCallsMax = 10_000
)

// DefaultConfig returns the default settings, in which the webhook is disabled.
func DefaultConfig() Config { return Config{Timeout: time.Second, OnFailure: Retry, MaxCalls: 256} }

// Validate returns an error that lists all invalid settings.
func (c Config) Validate() error {
	if c.URL == "" {
		if c.SecretFile != "" {
			return errors.New("before_send.url: a URL is required because before_send.secret_file is set")
		}
		return nil
	}
	var errs []error
	if u, err := url.Parse(c.URL); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		errs = append(errs, errors.New("before_send.url: must be an http or https URL, such as https://app.example.org/before-send"))
	}
	if c.SecretFile == "" {
		errs = append(errs, errors.New(`before_send.secret_file: a file is required: create one with echo "whsec_$(openssl rand -base64 32)"`))
	}
	if c.Timeout < time.Millisecond || c.Timeout > timeoutMax {
		errs = append(errs, fmt.Errorf("before_send.timeout: %v is out of range: must be between 1ms and %v", c.Timeout, timeoutMax))
	}
	if c.OnFailure != Retry && c.OnFailure != Allow {
		errs = append(errs, fmt.Errorf("before_send.on_failure: must be %s or %s, got %q", Retry, Allow, c.OnFailure))
	}
	if c.MaxCalls < 1 || c.MaxCalls > maxCallsMax {
		errs = append(errs, fmt.Errorf("before_send.max_calls: %d is out of range: must be between 1 and %d", c.MaxCalls, maxCallsMax))
	}
	return errors.Join(errs...)
}
