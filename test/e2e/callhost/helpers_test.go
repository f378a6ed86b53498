//go:build e2e

package callhost

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/caller"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const room = "/v1/conversations/room"

var httpClient = &http.Client{
	Timeout:   clustertest.Patience,
	Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}, // see selfSignedFlags
}

// user makes requests with one token.
type user struct {
	t     *testing.T
	name  string
	token string
}

func (u *user) try(method, url, key, body string) (status int, text string, err error) {
	r, err := http.NewRequestWithContext(u.t.Context(), method, url, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	r.Header = http.Header{"Authorization": {"Bearer " + u.token}, "Idempotency-Key": {key}, "Content-Type": {"application/json"}}
	res, err := httpClient.Do(r)
	if err != nil {
		return 0, "", err
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	return res.StatusCode, string(b), err
}

// must repeats a request while it fails with 429 or a 5xx status, as a client does, and decodes the response unless `into` is nil.
func (u *user) must(method, url, body string, into any) {
	u.t.Helper()
	key := client.NewID().String()
	wait.Until(u.t, method+" "+url, func() error {
		status, text, err := u.try(method, url, key, body)
		if err != nil || status >= 500 || status == http.StatusTooManyRequests {
			return fmt.Errorf("%d %s: %w", status, text, err)
		}
		if status >= 300 {
			u.t.Fatalf("%s: %s %s: %d %s", u.name, method, url, status, text)
		}
		if into == nil {
			return nil
		}
		return json.Unmarshal([]byte(text), into)
	})
}

func (u *user) createRoom(server string, members ...string) {
	u.t.Helper()
	var list []string
	for _, m := range members {
		list = append(list, fmt.Sprintf(`{"user":%q,"role":"writer"}`, m))
	}
	u.must("POST", server+"/v1/conversations", `{"conv":"room","kind":"group","members":[`+strings.Join(list, ",")+`]}`, nil)
}

type listedCall struct {
	ID, Epoch int
	Seats     []struct{ User string }
}

// listedCall returns the room's call as the user's conversation list shows it.
func (u *user) listedCall(server string) listedCall {
	u.t.Helper()
	var feed struct{ Rows []struct{ Call listedCall } }
	u.must("GET", server+"/v1/feed?convs=room", "", &feed)
	if len(feed.Rows) == 0 {
		return listedCall{}
	}
	return feed.Rows[0].Call
}

// participant is a user with a seat in the room's call.
type participant struct {
	*user
	Call   listedCall
	Seat   int
	SeatID string `json:"seat_id"`

	media *caller.Caller
	epoch int // of the latest answer
}

// join takes a seat and connects its media.
func (u *user) join(server string) *participant {
	u.t.Helper()
	p := &participant{user: u}
	u.must("POST", server+room+"/call", `{"take_over":true}`, p)
	p.connect(server)
	return p
}

func (p *participant) offerBody(sdp string) string {
	body, _ := json.Marshal(map[string]any{"call": p.Call.ID, "seat_id": p.SeatID, "sdp": sdp}) // cannot fail for these types
	return string(body)
}

// connect makes a new offer through a server.
func (p *participant) connect(server string) {
	p.t.Helper()
	if p.media != nil {
		p.media.Close()
	}
	media, err := caller.New(caller.Options{Name: p.name[0]})
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(media.Close)
	var answer struct {
		SDP   string
		Epoch int
	}
	p.must("POST", server+room+"/call/offer", p.offerBody(media.Offer), &answer)
	if err := media.Accept(answer.SDP); err != nil {
		p.t.Fatal(err)
	}
	p.media, p.epoch = media, answer.Epoch
}

// refused checks the response to an offer that must fail.
func (p *participant) refused(server, sdp string, wantStatus int, wantText string) {
	p.t.Helper()
	status, text, err := p.try("POST", server+room+"/call/offer", client.NewID().String(), p.offerBody(sdp))
	if status != wantStatus || !strings.Contains(text, wantText) {
		p.t.Errorf("%s's offer: got %d %.300s (%v), want %d with %q", p.name, status, text, err, wantStatus, wantText)
	}
}

func (p *participant) packetsFrom(other *participant) int {
	return p.media.Received(caller.AudioSlot(other.Seat)).Packets
}

// talk waits until each of two participants has received half a second of the other's audio.
func talk(a, b *participant) {
	a.t.Helper()
	const packets = 25
	fromB, fromA := a.packetsFrom(b), b.packetsFrom(a)
	wait.True(a.t, a.name+" and "+b.name+" hear each other", func() bool {
		return a.packetsFrom(b) >= fromB+packets && b.packetsFrom(a) >= fromA+packets
	})
}

func awaitMetric(t *testing.T, server, line string) {
	t.Helper()
	wait.True(t, server+" reports "+line, func() bool {
		_, text, _ := (&user{t: t}).try("GET", server+"/metrics", "", "")
		return strings.Contains(text, "\n"+line+"\n")
	})
}

// selfSignedFlags gives a client port a certificate that nobody can verify.
func selfSignedFlags(t *testing.T) (flags []string) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotAfter: time.Now().AddDate(1, 0, 0), DNSNames: []string{"chat.example.org"}}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	key, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	for name, block := range map[string]*pem.Block{"cert": {Type: "CERTIFICATE", Bytes: cert}, "key": {Type: "PRIVATE KEY", Bytes: key}} {
		file := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(file, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
		flags = append(flags, "--tls-client-"+name, file)
	}
	return flags
}
