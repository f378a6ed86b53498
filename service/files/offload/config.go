package offload

import (
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/ops/units"
)

// DefaultFromBytes is the default of [Setting.FromBytes].
const DefaultFromBytes = 8 << 20

// Config holds the settings that decide where attachments are stored, and for how long.
type Config struct {
	S3   string        // the setting files.s3; if it is empty, all attachments stay on the nodes
	Keep time.Duration // the setting files.keep; if it is 0, attachments never expire
}

// Validate returns an error for each invalid setting.
func (c Config) Validate() error {
	var errs []error
	if c.Keep != 0 && c.Keep < time.Second {
		errs = append(errs, fmt.Errorf("files.keep: %v is invalid: must be 0 (keep forever) or at least 1s", c.Keep))
	}
	if _, err := ParseSetting(c.S3); c.S3 != "" && err != nil {
		errs = append(errs, fmt.Errorf("files.s3: %w", err))
	}
	return errors.Join(errs...)
}

// Setting is the parsed value of files.s3.
type Setting struct {
	s3.Address
	FromBytes int64 // minimum size to offload; smaller files stay on the nodes
}

// ParseSetting parses s3://BUCKET/PREFIX?endpoint=URL&region=NAME&credentials=FILE&from=SIZE.
func ParseSetting(text string) (Setting, error) {
	at, options, err := s3.ParseAddress(text)
	s := Setting{Address: at, FromBytes: DefaultFromBytes}
	for name := range options {
		if name != "from" {
			return s, fmt.Errorf("unknown option %q: the valid options are endpoint, region, addressing, credentials and from", name)
		}
		size, err := units.ParseSize(options.Get(name))
		if err != nil {
			return s, fmt.Errorf("the option from=: %w", err)
		}
		s.FromBytes = size
	}
	return s, err
}
