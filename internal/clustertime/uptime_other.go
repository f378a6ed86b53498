//go:build !linux

package clustertime

// SystemUptime returns the zero value, because only Linux is supported.
func SystemUptime() Uptime { return Uptime{} }
