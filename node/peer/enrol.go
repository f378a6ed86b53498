package peer

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/node/peer/certs"
	"github.com/chatnode/chatnode/shard"
)

// ALPNEnrol is the protocol with which a process requests a certificate. It has one request and one response, each
// encoded as
//
//	length u32 BE ‖ JSON ‖ length u32 BE ‖ proof
//
// Neither side needs to know the other's certificate. Instead, each side proves that it has a shared secret, which is
// either the hash of a join token or the auth secret. The proof is an HMAC over the sender's message and over keying
// material exported from the TLS session. A man in the middle has two different TLS sessions and does not know the
// secret, so relaying the proofs fails. The secret itself is never sent.
const ALPNEnrol = "chatnode-enrol/1"

// Purpose is the reason for a certificate request.
type Purpose string

// The reasons for a certificate request.
const (
	ToJoin   Purpose = "join"   // a new node; authenticated by a join token
	ToRenew  Purpose = "renew"  // a cluster node; authenticated by its certificate, plus the auth secret if expired
	ToAttach Purpose = "attach" // a front-end; authenticated by the auth secret
)

// Limits for certificate requests.
const (
	questionBytesMax = 8 << 10
	answerBytesMax   = 2 * shard.EncodedBytesMax
	proofBytesMax    = 64
	enrolTime        = 15 * time.Second // long enough for a join to commit in the meta group
	enrolHandshake   = 2 * time.Second
	enrolmentsMax    = 256 // concurrent requests
)

// Enrolment is a request for a certificate.
type Enrolment struct {
	Purpose Purpose
	Node    shard.Node
	Token   string // ID of the join token
	Secret  string // fingerprint of the token settings, as in [Identity]
}

// Applicant is an [Enrolment] as received by the node that handles it.
type Applicant struct {
	Enrolment
	Key    []byte            // the public key to certify
	Minute int64             // the applicant's clock, in minutes since the Unix epoch
	Shown  *x509.Certificate // the applicant's TLS certificate, not verified yet; may be nil
	Remote string            // the applicant's IP address

	text, proof []byte
}

// Knows reports whether the process that requests a certificate has proved that it knows the shared secret that p
// holds.
func (a *Applicant) Knows(p Prover) bool { return p.Proves(a.text, a.proof) }

// Grant is the response to an [Applicant]: either a certificate and the placement map, or other nodes to try.
type Grant struct {
	Certificate []byte
	Map         *shard.Map
	Prover      Prover   // authenticates the response to the applicant
	Elsewhere   []string // peer addresses to try instead
}

// Registrar approves or rejects a certificate request. The code of a returned error is passed on to the process that
// requested the certificate.
type Registrar func(context.Context, *Applicant) (Grant, error)

type question struct {
	Purpose Purpose `json:"purpose"`
	Node    []byte  `json:"node"` // encoded by shard.Node.Append
	Token   string  `json:"token,omitempty"`
	Secret  string  `json:"secret,omitempty"`
	Key     []byte  `json:"key"`
	Minute  int64   `json:"minute"`
}

type grant struct {
	Fail        []byte   `json:"fail,omitempty"` // encoded by appendFail
	Elsewhere   []string `json:"elsewhere,omitempty"`
	Certificate []byte   `json:"certificate,omitempty"`
	Map         []byte   `json:"map,omitempty"`
}

// TokenProver is a [Prover] that proves possession of a join token.
type TokenProver meta.TokenHash

// Prove implements [Prover].
func (t TokenProver) Prove(text []byte) []byte {
	h := hmac.New(sha256.New, t[:])
	h.Write(text) // a hash never fails
	return h.Sum(nil)
}

// Proves implements [Prover].
func (t TokenProver) Proves(text, proof []byte) bool { return hmac.Equal(t.Prove(text), proof) }

// Each proof of the shared secret includes the sender's role (client or server), so that one side's proof cannot be
// replayed as the other's.
const (
	sideAsks    = "asks"
	sideAnswers = "answers"
)

// boundText returns the data that a proof of the shared secret authenticates: the sender's role, its message and the
// TLS session.
func boundText(c withTLS, side string, body []byte) ([]byte, error) {
	state := c.ConnectionState()
	exported, err := state.ExportKeyingMaterial("EXPORTER-"+ALPNEnrol, nil, sha256.Size)
	sum := sha256.Sum256(body)
	return slices.Concat([]byte(ALPNEnrol+"\x00"+side+"\x00"), exported, sum[:]), err
}

// say sends a message of the certificate request protocol. Unless p is nil, say adds a proof that the sender knows the
// shared secret that p holds.
func say(c secured, side string, message any, p Prover) error {
	body, err := json.Marshal(message)
	if err != nil {
		return err
	}
	text, err := boundText(c, side, body)
	if err != nil {
		return err
	}
	var proof []byte
	if p != nil {
		proof = p.Prove(text)
	}
	_, err = c.Write(joinParts(body, proof))
	return err
}

// joinParts returns each part after its length.
func joinParts(parts ...[]byte) (dst []byte) {
	for _, part := range parts {
		dst = append(binary.BigEndian.AppendUint32(dst, uint32(len(part))), part...)
	}
	return dst
}

// readPart reads one of the parts of [joinParts].
func readPart(r io.Reader, bytesMax uint32) ([]byte, error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > bytesMax {
		return nil, errFrame
	}
	b := make([]byte, size)
	_, err := io.ReadFull(r, b)
	return b, err
}

// hear reads a message of the certificate request protocol. The caller must authenticate the message, by verifying that
// the result `proof` is the HMAC of the result `text` under the shared secret.
func hear(c secured, side string, bytesMax uint32, message any) (text, proof []byte, err error) {
	body, proof, err := readMessage(c, bytesMax)
	if err == nil {
		err = json.Unmarshal(body, message)
	}
	if err == nil {
		text, err = boundText(c, side, body)
	}
	return text, proof, err
}

func readMessage(r io.Reader, bytesMax uint32) (body, proof []byte, err error) {
	if body, err = readPart(r, bytesMax); err == nil {
		proof, err = readPart(r, proofBytesMax)
	}
	return body, proof, err
}

// ServeEnrolments serves certificate requests on the enrolment listener from [Split] until ctx is canceled, and then
// closes the listener.
func ServeEnrolments(ctx context.Context, l net.Listener, decide Registrar) {
	serveEach(ctx, l, enrolmentsMax, func(c net.Conn) { serveEnrolment(ctx, c.(secured), decide) })
}

// serveEach serves up to limit connections at a time until ctx is canceled, and then closes the listener.
func serveEach(ctx context.Context, l net.Listener, limit int, serve func(net.Conn)) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { <-ctx.Done(); l.Close() })
	places := make(chan struct{}, limit)
	for c, err := l.Accept(); err == nil; c, err = l.Accept() {
		select {
		case places <- struct{}{}:
			wg.Go(func() {
				defer func() { <-places }()
				serve(c)
			})
		default:
			c.Close() // the caller retries
		}
	}
}

func serveEnrolment(ctx context.Context, c secured, decide Registrar) {
	ctx, cancel := context.WithTimeout(ctx, enrolTime)
	defer cancel()
	context.AfterFunc(ctx, func() { _ = c.Close() })
	_ = c.SetReadDeadline(time.Now().Add(enrolHandshake)) // if this fails, so does the read
	var q question
	text, proof, err := hear(c, sideAsks, questionBytesMax, &q)
	if err != nil {
		return
	}
	host, _, _ := net.SplitHostPort(c.RemoteAddr().String()) // a TCP address always has a port
	a := &Applicant{
		Enrolment: Enrolment{Purpose: q.Purpose, Token: q.Token, Secret: q.Secret},
		Key:       q.Key, Minute: q.Minute, Shown: certificateOf(c), Remote: host, text: text, proof: proof,
	}
	var g Grant
	if a.Node, err = shard.DecodeNode(q.Node); err != nil || !shard.ValidNodeID(a.Node.ID) {
		err = chat.E("enrol", chat.Invalid, "malformed node description in the certificate request", err)
	} else {
		g, err = decide(ctx, a)
	}
	out := grant{Elsewhere: g.Elsewhere, Certificate: g.Certificate}
	if err != nil {
		out, g.Prover = grant{Fail: appendFail(nil, err)}, nil
	} else if g.Map != nil {
		out.Map = g.Map.Append(nil)
	}
	_ = say(c, sideAnswers, &out, g.Prover) // the applicant retries if it gets no response
}

// Enrolled is the result of a successful certificate request.
type Enrolled struct {
	certs.Credentials
	Map *shard.Map
}

// ErrPlain is returned when the remote node responds only in plaintext, and therefore issues no certificates.
var ErrPlain = errors.New("the node does not use TLS")

// EnrolAt requests a certificate from the node at addr, and follows redirects to other nodes. It trusts a response in
// two cases: the response proves that its sender knows the shared secret that p holds, or the response comes from a
// cluster node that the keyring `keys` can verify.
func EnrolAt(ctx context.Context, via network.Network, keys *certs.Keyring, addr string, e Enrolment, p Prover) (Enrolled, error) {
	got, elsewhere, err := enrolOnce(ctx, via, keys, addr, e, p)
	if errors.Is(err, errNoHandshake) && answersPlainly(ctx, via, addr) {
		return got, ErrPlain
	}
	for _, other := range elsewhere[:min(len(elsewhere), shard.ReplicasMax)] {
		if other == e.Node.Peer {
			continue // the requesting process reuses a dead node's address
		}
		var again []string
		if got, again, err = enrolOnce(ctx, via, keys, other, e, p); len(again) == 0 && !errors.Is(err, ErrUnanswered) {
			return got, err
		}
		var cause error
		if silent, ok := errors.AsType[unanswered](err); ok {
			cause = silent.error // without the mark, which would make the caller diagnose addr instead
		}
		err = chat.E("enrol", chat.Unavailable, "the request was redirected to the node at "+other+", which did not respond", cause)
	}
	return got, err
}

// errNoHandshake marks a connection that was accepted but failed during the TLS handshake.
var errNoHandshake = errors.New("TLS handshake failed")

func enrolOnce(
	ctx context.Context, via network.Network, keys *certs.Keyring, addr string, e Enrolment, p Prover,
) (got Enrolled, elsewhere []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, enrolTime)
	defer cancel()
	silent := func(cause error) error {
		return chat.E("enrol", chat.Unavailable, "the other node did not respond", unanswered{cause})
	}
	c, err := dialEnrolment(ctx, via, addr, keys.Own())
	if err != nil {
		return got, nil, silent(err)
	}
	context.AfterFunc(ctx, func() { _ = c.Close() })
	q := question{Purpose: e.Purpose, Node: e.Node.Append(nil), Token: e.Token, Secret: e.Secret, Minute: keys.Clock.Now().Unix() / 60}
	if got.Key, q.Key, err = certs.NewKey(); err != nil {
		return got, nil, err
	}
	if err := say(c, sideAsks, &q, p); err != nil {
		return got, nil, silent(err)
	}
	var g grant
	text, proof, err := hear(c, sideAnswers, answerBytesMax, &g)
	switch {
	case err != nil:
		return got, nil, silent(err)
	case g.Fail != nil:
		fault, err := readFail(g.Fail)
		if err != nil {
			return got, nil, errAnswer(err)
		}
		return got, nil, fault
	case g.Certificate == nil:
		return got, g.Elsewhere, chat.E("enrol", chat.Unavailable, "no node can issue certificates at the moment: check chatnode status", nil)
	case !p.Proves(text, proof) && !ofMember(keys, c):
		return got, nil, chat.E("enrol", chat.Forbidden,
			"the peer could not prove that it belongs to the cluster: check that both sides use the same auth.secret and join token", nil)
	}
	got.Certificate = g.Certificate
	got.Map, err = shard.Decode(g.Map)
	return got, nil, err
}

func ofMember(keys *certs.Keyring, c secured) bool {
	return Guard{Keys: keys}.verifyServer(c.ConnectionState()) == nil
}

func dialEnrolment(ctx context.Context, via network.Network, addr string, own *tls.Certificate) (secured, error) {
	ctx, cancel := context.WithTimeout(ctx, enrolHandshake)
	defer cancel()
	raw, err := network.Dial(ctx, via, addr)
	if err != nil {
		return secured{}, err
	}
	conf := &tls.Config{NextProtos: []string{ALPNEnrol}, MinVersion: tls.VersionTLS13, InsecureSkipVerify: true} // the proofs authenticate the server instead
	if own != nil {
		conf.Certificates = []tls.Certificate{*own}
	}
	t := secure(tls.Client, raw, conf)
	if err = t.HandshakeContext(ctx); err == nil && t.ConnectionState().NegotiatedProtocol == ALPNEnrol {
		return t, nil
	}
	raw.Close() // no data was sent
	if ctx.Err() != nil {
		return secured{}, ctx.Err()
	}
	return secured{}, errors.Join(errNoHandshake, err)
}

// ClusterAt returns the cluster ID in the certificate of the node at addr, if that node serves certificate requests.
// The result is not authenticated.
func ClusterAt(ctx context.Context, via network.Network, addr string) (cluster string, ok bool) {
	c, err := dialEnrolment(ctx, via, addr, nil)
	if err != nil {
		return "", false
	}
	defer c.Close() //nolint:errcheck // no data was sent
	name, ok := certs.NameOf(certificateOf(c))
	return name.Cluster, ok
}

// answersPlainly reports whether a node at addr responds in plaintext. A rejection counts as a response.
func answersPlainly(ctx context.Context, via network.Network, addr string) bool {
	_, err := MeetAt(ctx, plainDialer(via), addr, "", shard.Node{}, 0)
	return chat.CodeOf(err) == chat.WrongClust
}
