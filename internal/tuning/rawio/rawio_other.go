//go:build !linux

package rawio

import (
	"io"
	"net"
)

// Of returns c on this platform.
func Of(c net.Conn) io.ReadWriter { return c }
