//go:build !linux

package seats

import "net"

func deserted(*net.TCPConn) bool { return false }
