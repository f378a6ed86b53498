//go:build !linux

package seglog

// WriteBack does nothing: only Linux can write back a range without waiting.
func (f osFile) WriteBack(int64, int64) {}
