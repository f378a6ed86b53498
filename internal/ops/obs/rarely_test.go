package obs

import (
	"testing"
	"time"
)

func TestRarely(t *testing.T) {
	var r Rarely
	at := time.Unix(1_760_000_000, 0)
	said, held := 0, 0
	for range 1000 { // ten a second
		at = at.Add(100 * time.Millisecond)
		if n, ok := r.Now(at); ok {
			said, held = said+1, held+n
		}
	}
	if said < rarelyAtOnce+8 || said > rarelyAtOnce+10 {
		t.Errorf("said %d times in 100 s, want %d at once and one in %v", said, rarelyAtOnce, rarelyEvery)
	}
	if n, ok := r.Now(at.Add(time.Hour)); !ok || said+held+n != 1000 {
		t.Errorf("said %d, held %d and %d, want 1000 in all", said, held, n)
	}
	if _, ok := r.Now(at); !ok {
		t.Error("silent after the clock was set back")
	}
}
