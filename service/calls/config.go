package calls

import (
	"errors"
	"fmt"
	"net"
	"strconv"

	"github.com/chatnode/chatnode/service/calls/media"
)

// Config holds the operator's settings. The zero value turns calls off.
type Config struct {
	Listen    string `json:"listen" help:"address to listen on for the media of calls, over both UDP and TCP, such as 0.0.0.0:7600 (default: calls are off)"`
	Advertise string `json:"advertise" help:"HOST or HOST:PORT at which browsers reach that port, such as a public address (default: the listen address)"`
}

// Enabled reports whether this server hosts calls.
func (c Config) Enabled() bool { return c.Listen != "" }

// Validate reports an invalid setting under its key.
func (c Config) Validate() error {
	if !c.Enabled() {
		if c.Advertise != "" {
			return errors.New("calls.advertise: has no effect, because calls are off: also set calls.listen, such as 0.0.0.0:7600")
		}
		return nil
	}
	if _, err := c.port(); err != nil {
		return fmt.Errorf("calls.listen: %q must have the form HOST:PORT, such as 0.0.0.0:7600", c.Listen)
	}
	if err := media.CheckAdvertise(c.Advertise); err != nil {
		return fmt.Errorf("calls.advertise: %w", err)
	}
	return nil
}

func (c Config) port() (uint64, error) {
	_, port, err := net.SplitHostPort(c.Listen)
	if err != nil {
		return 0, err
	}
	return strconv.ParseUint(port, 10, 16)
}

func (c Config) hasFixedPort() bool {
	port, _ := c.port() // the configuration is valid
	return port != 0
}
