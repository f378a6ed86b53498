package httpgzip

import (
	"net/http"
	"strings"
	"testing"
)

func asking(method, lines string) *http.Request {
	return &http.Request{Method: method, Header: http.Header{"Accept-Encoding": strings.Split(lines, "\n")}}
}

func TestAccepted(t *testing.T) {
	for header, want := range map[string]bool{
		"gzip": true, "GZIP": true, "br, gzip ; q=0.5": true, "*": true, "br\ngzip": true, "*;q=0, gzip": true,
		"": false, "identity": false, "pack200-gzip": false, "gzip;q=0": false, "gzip;Q=0.000": false, "*, gzip;q=0": false,
	} {
		if got := Accepted(asking("GET", header)); got != want {
			t.Errorf("Accepted(%q) = %v, want %v", header, got, want)
		}
	}
}

func FuzzBody(f *testing.F) {
	f.Add("GET", "gzip;q=0.1")
	f.Add("POST", "gzip")
	f.Fuzz(func(t *testing.T, method, header string) {
		h := http.Header{}
		packed := len(Body(h, asking(method, header), make([]byte, bytesMin))) < bytesMin
		if packed != (h.Get("Content-Encoding") == "gzip") || packed && method == "POST" {
			t.Errorf("%s: compressed is %v, with the headers %v", method, packed, h)
		}
	})
}
