//go:build !unix

package fdbudget

// Limit is what the system does not limit.
func Limit() int { return 1 << 20 }
