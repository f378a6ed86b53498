//go:build !linux

package connlimit

import "net"

func deserted(*net.TCPConn) bool { return false }
