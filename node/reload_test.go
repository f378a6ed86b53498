package node

import (
	"bytes"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/node/credentials"
	"github.com/chatnode/chatnode/node/reload"
)

// renewed is a node that has read its certificates, and nothing else, yet.
func renewed(t *testing.T, conf TLS) (*Node, *bytes.Buffer) {
	t.Helper()
	log := new(bytes.Buffer)
	c := valid(t)
	c.TLS = conf
	n := newNode(c, Options{}, slog.New(slog.NewTextHandler(log, nil)))
	if err := n.certs.Load(n.reloader, n.metrics); err != nil {
		t.Fatal(err)
	}
	return n, log
}

// presented returns the certificate that a node presents to clients.
func presented(t *testing.T, n *Node) *tls.Certificate {
	t.Helper()
	cert, err := n.certs.ClientTLS().GetCertificate(nil)
	if err != nil {
		t.Fatal(err)
	}
	return cert
}

func (a *authority) read(name string) []byte {
	a.t.Helper()
	b, err := os.ReadFile(a.path(name))
	if err != nil {
		a.t.Fatal(err)
	}
	return b
}

func (a *authority) write(name string, content ...[]byte) {
	a.t.Helper()
	if err := os.WriteFile(a.path(name), bytes.Join(content, nil), 0o600); err != nil {
		a.t.Fatal(err)
	}
}

func here() *x509.Certificate {
	return &x509.Certificate{IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
}

// TestRenewedCertificate goes through what people and their tools do to the files of a
// certificate. Until they hold a good one, the present one is shown.
func TestRenewedCertificate(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	a.issue("live", here())
	n, log := renewed(t, TLS{ClientCert: a.path("live.pem"), ClientKey: a.path("live.key")})
	shows := func(what, name string, chain int) {
		t.Helper()
		c := presented(t, n)
		if c.Leaf.Subject.CommonName != name || len(c.Certificate) != chain {
			t.Errorf("%s: shows %s with a chain of %d, want %s, %d\n%s", what, c.Leaf.Subject.CommonName, len(c.Certificate), name, chain, log)
		}
	}
	look := func(times int, asked bool) {
		for range times {
			n.reloader.Check(t.Context(), asked)
		}
	}
	take := func(name string) { a.write("live.pem", a.read(name+".pem")); a.write("live.key", a.read(name+".key")) }

	a.issue("second", here())
	a.write("live.pem", a.read("second.pem"))
	look(1, false)
	a.write("live.key", a.read("second.key"))
	look(1, false)
	shows("the key came later", "live", 1)
	look(1, false)
	shows("both stand still", "second", 1)
	if strings.Contains(log.String(), "WARN") {
		t.Errorf("somebody was alarmed:\n%s", log)
	}

	a.issue("third", here())
	a.write("live.pem", a.read("third.pem"))
	look(10, false)
	shows("the key never came", "second", 1)
	if got := strings.Count(log.String(), "private key does not match"); got != 1 {
		t.Errorf("told %d times, want once:\n%s", got, log)
	}
	a.write("live.key", a.read("third.key"))
	look(1, true)
	shows("reloading certificates and secrets", "third", 1)

	a.write("live.pem", a.read("third.pem"), a.read("ca.pem"))
	look(2, false)
	shows("a longer chain", "third", 2)
	a.write("live.pem", a.read("third.pem"), a.read("ca.pem")[:100])
	look(2, true)
	shows("half a chain", "third", 2)

	a.issue("past", &x509.Certificate{NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(-time.Hour)})
	take("past")
	look(2, true)
	shows("an expired one", "third", 2)
	a.issue("next", &x509.Certificate{NotBefore: time.Now().Add(time.Hour), NotAfter: time.Now().Add(2 * time.Hour)})
	take("next")
	look(2, true)
	shows("one of tomorrow", "third", 2)

	a.write("live.pem", nil)
	look(2, true)
	if err := os.Remove(a.path("live.key")); err != nil {
		t.Fatal(err)
	}
	look(2, true)
	shows("no files", "third", 2)

	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	template := here()
	template.SerialNumber, template.NotAfter = a.cert.SerialNumber, time.Now().Add(time.Hour)
	template.Subject.CommonName = "rsa"
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, &key.PublicKey, a.key)
	if err != nil {
		t.Fatal(err)
	}
	a.write("live.pem", []byte("\ufeff"), bytes.ReplaceAll(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), []byte("\n"), []byte("\r\n")))
	a.write("live.key", pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}))
	look(2, false)
	shows("RSA, saved by an editor", "rsa", 1)
	scrape := httptest.NewRecorder()
	obs.MetricsHandler(n.metrics.Registry, n.log).ServeHTTP(scrape, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	want := fmt.Sprintf("chatnode_certificate_expiry_timestamp_seconds{certificate=\"client\"} %g\n", float64(template.NotAfter.Unix()))
	if got := scrape.Body.String(); !strings.Contains(got, want) {
		t.Errorf("no %s in\n%s", want, got)
	}
}

// TestCertificateBehindLinks is renewed as Kubernetes does it: a link to a directory is
// exchanged, and the files' own paths and links stay.
func TestCertificateBehindLinks(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	link := func(to string) {
		t.Helper()
		if err := os.Symlink(to, a.path("..next")); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(a.path("..next"), a.path("..data")); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"first", "second"} {
		a.issue(name, here())
		if err := os.Mkdir(a.path("."+name), 0o700); err != nil {
			t.Fatal(err)
		}
		a.write(filepath.Join("."+name, "tls.crt"), a.read(name+".pem"))
		a.write(filepath.Join("."+name, "tls.key"), a.read(name+".key"))
	}
	link(".first")
	for _, file := range []string{"tls.crt", "tls.key"} {
		if err := os.Symlink(filepath.Join("..data", file), a.path(file)); err != nil {
			t.Fatal(err)
		}
	}
	n, log := renewed(t, TLS{ClientCert: a.path("tls.crt"), ClientKey: a.path("tls.key")})
	link(".second")
	n.reloader.Check(t.Context(), false)
	n.reloader.Check(t.Context(), false)
	if got := presented(t, n).Leaf.Subject.CommonName; got != "second" {
		t.Errorf("shows %s, want second\n%s", got, log)
	}
}

// TestRenewedAuthority: a node goes over to another authority with the others, and never
// shows them what they refuse.
func TestRenewedAuthority(t *testing.T) {
	t.Parallel()
	old, newer := newAuthority(t), newAuthority(t)
	old.issue("node", here())
	newer.issue("node", here())
	old.write("live-ca.pem", old.read("ca.pem"))
	n, log := renewed(t, TLS{PeerCert: old.path("node.pem"), PeerKey: old.path("node.key"), PeerCA: old.path("live-ca.pem")})
	if err := n.certs.VerifyPeer("127.0.0.1:7401"); err != nil {
		t.Fatal(err)
	}
	look := func() { n.reloader.Check(t.Context(), true) }
	signer := func() *authority {
		if err := n.certs.PeerTLS().Certificates[0].Leaf.CheckSignatureFrom(old.cert); err == nil {
			return old
		}
		return newer
	}
	before := old.read("node.pem")
	old.write("node.pem", newer.read("node.pem"))
	old.write("node.key", newer.read("node.key"))
	look()
	if signer() != old || !strings.Contains(log.String(), "would reject") {
		t.Errorf("shows what others refuse\n%s", log)
	}
	old.write("live-ca.pem", before, old.read("ca.pem"), newer.read("ca.pem"))
	look()
	if signer() != newer {
		t.Errorf("does not show the certificate of the newer authority\n%s", log)
	}
	old.write("live-ca.pem", newer.read("ca.pem"))
	look()
	if _, err := old.cert.Verify(x509.VerifyOptions{Roots: n.certs.PeerTLS().ClientCAs}); err == nil {
		t.Errorf("still trusts the old authority\n%s", log)
	}
}

// TestWhatIsNoCertificate is named, with what to do.
func TestWhatIsNoCertificate(t *testing.T) {
	t.Parallel()
	a := newAuthority(t)
	a.issue("node", here())
	good, key := a.read("node.pem"), a.read("node.key")
	block, _ := pem.Decode(good)
	for name, tt := range map[string]struct {
		cert, key []byte
		want      string
	}{
		"DER":          {block.Bytes, key, "openssl x509 -inform der"},
		"passphrase":   {good, []byte("-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n"), "passphrase"},
		"RTF":          {append([]byte(`{\rtf1\ansi `), good...), key, "an RTF document"},
		"half a chain": {append(good, good[:100]...), key, "is truncated"},
		"switched":     {key, good, "switched"},
	} {
		a.write("given.pem", tt.cert)
		a.write("given.key", tt.key)
		certs := credentials.NewCertificates(TLS{ClientCert: a.path("given.pem"), ClientKey: a.path("given.key")}, nil, nil)
		if err := certs.Load(reload.NewWatcher(slog.New(slog.DiscardHandler)), prometheus.NewRegistry()); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v, want %q", name, err, tt.want)
		}
	}
}
