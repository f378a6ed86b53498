package linkpreview

import (
	"errors"
	"fmt"

	"github.com/chatnode/chatnode/internal/net/safedial"
)

// Config holds the settings under "previews".
type Config struct {
	Enabled   bool     `json:"enabled" help:"fetch linked web pages to generate link previews"`
	PerMinute int      `json:"per_minute" help:"rate limit for link previews, per minute for each user on this node"`
	Allow     []string `json:"allow" help:"private networks from which link previews may be fetched, such as 10.0.0.0/8"`
}

// DefaultConfig returns the default settings.
func DefaultConfig() Config { return Config{Enabled: true, PerMinute: 30} }

// Dialer returns the dialer through which pages are fetched.
func (c Config) Dialer() (*safedial.Dialer, error) { return safedial.New("previews.allow", c.Allow) }

// Validate returns an error that lists all invalid settings.
func (c Config) Validate() error {
	_, err := c.Dialer()
	if c.PerMinute < 1 || c.PerMinute > 1e6 {
		err = errors.Join(fmt.Errorf("previews.per_minute: %d is out of range: must be between 1 and 1000000", c.PerMinute), err)
	}
	return err
}
