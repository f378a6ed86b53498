//go:build !linux

package connlimit

import (
	"net"
	"time"
)

func setAckTimeout(*net.TCPConn, time.Duration) {}

func setUnsentMax(*net.TCPConn, int) {}
