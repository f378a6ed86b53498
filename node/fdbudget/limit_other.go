//go:build !unix

package fdbudget

// Limit returns a large constant, because this platform has no open file limit.
func Limit() int { return 1 << 20 }
