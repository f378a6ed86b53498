package launch

import (
	"encoding/base64"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"
)

const stat = "123 (a b) c) S 1 1 1 0 -1 4194560 1 0 0 0 250 50 0 0 20 0 9 0 100 1000000 300 18446744073709551615"

func TestParseStat(t *testing.T) {
	cpu, rss := parseStat([]byte(stat))
	if cpu != 3*time.Second || rss == 0 {
		t.Errorf("cpu %v, rss %d", cpu, rss)
	}
	for _, bad := range []string{"", "1 (x", "1 (x) S 1 2", strings.Replace(stat, "250", "x", 1)} {
		if cpu, _ := parseStat([]byte(bad)); cpu != 0 {
			t.Errorf("%q gives %v", bad, cpu)
		}
	}
}

func FuzzParseStat(f *testing.F) {
	f.Add([]byte(stat))
	f.Add([]byte(")"))
	f.Fuzz(func(_ *testing.T, b []byte) { parseStat(b) })
}

func TestParseDisk(t *testing.T) {
	line := " 254       0 vda 4046 5 308000 1000 5000 10 8000 300 0 1 2"
	if n, ok := parseDisk(line, 254, 0); !ok || n != 8000*512 {
		t.Errorf("got %d, %v", n, ok)
	}
	for _, bad := range []string{"", "254 0 vda", strings.Replace(line, " 8000 ", " x ", 1)} {
		if _, ok := parseDisk(bad, 254, 0); ok {
			t.Errorf("%q is taken", bad)
		}
	}
	if _, ok := parseDisk(line, 254, 1); ok {
		t.Error("another device is taken")
	}
}

func TestParseStolen(t *testing.T) {
	const line = "cpu  1728776 227388 675705 3568131 104221 0 107233 331070 0 0"
	if got, want := parseStolen([]byte(line+"\ncpu0 1 2 3 4 5 6 7 8 9 10\n")), 3_310_700*time.Millisecond; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	for _, bad := range []string{"", "cpu", "cpu0 1 2 3 4 5 6 7 8", strings.Replace(line, "331070", "x", 1)} {
		if got := parseStolen([]byte(bad)); got != 0 {
			t.Errorf("%q gives %v", bad, got)
		}
	}
}

func TestToken(t *testing.T) {
	token := TokenAt([]byte("0123456789abcdef0123456789abcdef"), "ann", "admin", time.Unix(1_760_000_000, 0))
	parts := strings.Split(token, ".")
	if len(parts) != 3 {
		t.Fatalf("%d parts", len(parts))
	}
	body, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil || string(body) != `{"exp":1760259200,"iat":1760000000,"scope":"admin","sub":"ann"}` {
		t.Errorf("claims %s, %v", body, err)
	}
}

// TestFreeAddress: a port is given out once, and below those that the kernel
// gives to outgoing connections.
func TestFreeAddress(t *testing.T) {
	seen := map[string]bool{}
	for range 300 {
		addr, err := FreeAddress("127.0.0.1")
		if err != nil {
			t.Fatal(err)
		}
		if seen[addr] {
			t.Fatalf("%s is given twice", addr)
		}
		seen[addr] = true
		_, port, err := net.SplitHostPort(addr)
		if err != nil {
			t.Fatal(err)
		}
		if n, err := strconv.Atoi(port); err != nil || n < portMin || n >= portMax {
			t.Errorf("%s is outside of %d to %d", addr, portMin, portMax)
		}
	}
}
