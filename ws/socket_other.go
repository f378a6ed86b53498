//go:build !unix

package ws

// writeSocket writes nothing on this platform, so all data is written by a goroutine that may block.
func writeSocket(uintptr, []byte) (int, error) { return 0, nil }
