//go:build !unix

package descriptors

// Limit is what the system does not limit.
func Limit() int { return 1 << 20 }
