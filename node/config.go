package node

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/obs"
	"github.com/chatnode/chatnode/internal/origin"
	"github.com/chatnode/chatnode/internal/ratelimit"
	"github.com/chatnode/chatnode/internal/textfile"
	"github.com/chatnode/chatnode/internal/trace"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// Config is all that an operator can set. Start from [Default]. Keys, flags and their help come from the tags of
// the fields, as package config describes.
type Config struct {
	NodeID    string        `json:"node_id" help:"name of this node, for ever; auto draws one for each data directory"`
	DataDir   string        `json:"data_dir" help:"directory for everything this node keeps"`
	Zone      string        `json:"zone" help:"failure domain; replicas are spread over zones"`
	Listen    Listen        `json:"listen"`
	Advertise Advertise     `json:"advertise"`
	Origins   []string      `json:"origins" help:"origins of web pages and apps that may use the node besides those of its own host"`
	Auth      Auth          `json:"auth"`
	TLS       TLS           `json:"tls"`
	Insecure  bool          `json:"insecure" help:"allow ports beyond loopback without TLS: the network must be closed"`
	Storage   Storage       `json:"storage"`
	Files     Files         `json:"files"`
	Raft      Raft          `json:"raft"`
	Cluster   Cluster       `json:"cluster"`
	Presence  Presence      `json:"presence"`
	Push      Push          `json:"push"`
	Previews  Previews      `json:"previews"`
	Private   Private       `json:"private"`
	Search    Search        `json:"search"`
	Log       obs.LogConfig `json:"log"`
	Trace     trace.Config  `json:"trace"`
	Memory    Memory        `json:"memory"`
	Proxies   []string      `json:"proxies" help:"networks of proxies that say where a request comes from (X-Forwarded-For), as 10.0.0.0/8"`
	Limits    Limits        `json:"limits"`
	Drain     Drain         `json:"drain"`
	StopAfter time.Duration `json:"stop_after" help:"longest graceful stop"`
}

// Listen holds the addresses that the node binds. Port 0 takes a free one.
type Listen struct {
	Client string `json:"client" help:"address for HTTP and WebSocket clients"`
	Peer   string `json:"peer" help:"address for other nodes"`
	Debug  string `json:"debug" help:"loopback address for profiles (default none)"`
}

// Advertise holds the addresses that others reach the node by, when these are
// not the bound ones.
type Advertise struct {
	Client string `json:"client" help:"address that clients reach this node by (default: the bound one)"`
	Peer   string `json:"peer" help:"address that nodes reach this node by (default: the bound one)"`
}

// Auth says how callers prove who they are.
type Auth struct {
	Secret     string `json:"secret"` // of the tokens; no flag, since flags are public
	SecretFile string `json:"secret_file" help:"file with the secret that signs tokens"`
	Audience   string `json:"audience" help:"audience that tokens must name (default: none is asked for)"`

	AcceptSecretFiles []string `json:"accept_secret_files" help:"files with further secrets whose tokens hold, while the secret is replaced"`
	Issuers           []Issuer `json:"issuers"` // whose tokens hold besides those of the secrets
	Registration      string   `json:"registration" help:"who may make an account: open, invite or closed"`
	Inviters          string   `json:"inviters" help:"whose links to conversations also make accounts: members or admins"`
	Passwords         bool     `json:"passwords" help:"let people sign in and register by a password; false leaves the company's account"`
	Findable          string   `json:"findable" help:"who finds a user by name: everyone, shared (members of common conversations) or nobody"`
}

// TLS names certificate files. The peer port uses mutual TLS: every node shows a
// certificate that PeerCA signed, or without these files one that the cluster made.
type TLS struct {
	ClientCert string `json:"client_cert" help:"certificate for the client port"`
	ClientKey  string `json:"client_key" help:"its key"`
	PeerCert   string `json:"peer_cert" help:"certificate of this node for the peer port, as server and as client"`
	PeerKey    string `json:"peer_key" help:"its key"`
	PeerCA     string `json:"peer_ca" help:"certificates of those who may sign peers"`

	PeerAuto bool          `json:"peer_auto" help:"a new cluster makes the certificates for the peer port itself, unless they are given"`
	PeerLife time.Duration `json:"peer_life" help:"how long these last; give all nodes the same"`
}

// Storage says how data is kept.
type Storage struct {
	Log          string `json:"log" help:"how Raft logs are kept: segment, pebble or bolt"`
	ReserveBytes int64  `json:"reserve_bytes" help:"below so much free disk space appends are refused"`
	BallastBytes int64  `json:"ballast_bytes" help:"size of a file to delete when the disk is too full for a start"`
	CacheBytes   int64  `json:"cache_bytes" help:"memory for blocks of the history"`

	EraseWithin time.Duration `json:"erase_within" help:"deleted texts are in no file after that"`
	ScrubEvery  time.Duration `json:"scrub_every" help:"pause between two checks of all stored history for damage"`
}

// Raft holds the timeouts of consensus.
type Raft struct {
	ElectionTimeout time.Duration `json:"election_timeout" flag:"election-timeout" help:"silence after which a leader is replaced"`
}

// Cluster says how this node becomes part of one. All but Peers and Replicas count once,
// when the directory is empty.
type Cluster struct {
	Peers         []string      `json:"peers" flag:"peer" help:"peer addresses of nodes of the cluster; repeat it, or separate several by commas"`
	Groups        int           `json:"groups" flag:"groups" help:"conversation groups of a new cluster; chatnode groups add makes more later"`
	Replicas      int           `json:"replicas" flag:"replicas" help:"replicas of each group, when there are nodes enough; give all nodes the same"`
	JoinToken     string        `json:"join_token"` // no flag
	JoinTokenFile string        `json:"join_token_file" flag:"join-token-file" help:"file with the cluster's join token"`
	JoinTimeout   time.Duration `json:"join_timeout" flag:"join-timeout" help:"longest time to wait for the cluster's answer"`
}

// Memory bounds what the Go runtime takes.
type Memory struct {
	LimitBytes int64 `json:"limit_bytes" help:"soft limit of the Go runtime's memory, 0 for none"`
	GCPercent  int   `json:"gc_percent" help:"growth of the heap that starts a collection"`
	HugePages  bool  `json:"huge_pages" help:"ask for huge pages for the heap"`
}

// Limits bounds what one user or one address may do; 0 for any.
type Limits struct {
	Upgrades  int `json:"upgrades" help:"WebSockets a second that one address may open, 0 for any"`
	Writes    int `json:"writes" help:"messages and changes a second of one user, 0 for any"`
	BadTokens int `json:"bad_tokens" help:"tokens a minute that do not hold, from one address, 0 for any"`
}

// Bursts that are taken at once.
const (
	upgradesBurst = 20 // seconds: many may sit behind one address
	writesBurst   = 4
)

// Drain says how clients are sent to others.
type Drain struct {
	PerSecond int `json:"per_second" help:"clients that are sent to others a second, when this process ends or drains"`
}

// Bounds of the configuration.
const (
	GroupsMax   = 256
	ReplicasMax = 7

	eraseWithinMax = 30 * 24 * time.Hour
	peerLifeLeast  = 3 * time.Second
	peerLifeMax    = 10 * 365 * 24 * time.Hour
)

// Default is a configuration that starts on loopback once it has a data
// directory and a secret.
func Default() Config {
	host, err := os.Hostname()
	if err != nil || !shard.ValidNodeID(shard.NodeID(host)) {
		host = "node1"
	}
	return Config{
		NodeID:    host,
		Listen:    Listen{Client: "127.0.0.1:7400", Peer: "127.0.0.1:7401"},
		TLS:       TLS{PeerAuto: true, PeerLife: 90 * 24 * time.Hour},
		Storage:   Storage{Log: "segment", ReserveBytes: 512 << 20, CacheBytes: 64 << 20, EraseWithin: 24 * time.Hour, ScrubEvery: 24 * time.Hour},
		Files:     defaultFiles(),
		Auth:      Auth{Registration: account.Invite, Inviters: account.Members, Passwords: true, Findable: usersearch.Shared.String()},
		Raft:      Raft{ElectionTimeout: time.Second},
		Cluster:   Cluster{Groups: 8, Replicas: 3, JoinTimeout: time.Minute},
		Presence:  Presence{Profile: "standard", Default: wire.StateOnline.String()},
		Push:      defaultPush(),
		Previews:  defaultPreviews(),
		Private:   Private{Allow: "no"},
		Search:    Search{Index: true},
		Log:       obs.LogConfig{Level: "info", Format: "text"},
		Trace:     trace.DefaultConfig(),
		Memory:    Memory{GCPercent: 100, HugePages: true},
		Drain:     Drain{PerSecond: 1000},
		StopAfter: 15 * time.Second,
	}
}

// faults collects what is wrong with a configuration. It may hold nils.
type faults []error

func (f *faults) add(format string, args ...any) { *f = append(*f, fmt.Errorf(format, args...)) }

func (f *faults) atLeast(key string, n, least int64) {
	if n < least {
		f.add("%s: %d is below %d", key, n, least)
	}
}

func (f *faults) within(key string, n, least, most int) {
	if n < least || n > most {
		f.add("%s: %d is not within %d and %d", key, n, least, most)
	}
}

// Validate reports every fault at once, each under its key.
func (c Config) Validate() error {
	errs := faults{c.ValidateFrontend()}
	if c.DataDir == "" {
		errs.add("data_dir: say where the data shall be (--data-dir)")
	}
	errs = append(errs, validAddress("listen.peer", c.Listen.Peer, true), reachable("peer", c.Listen.Peer, c.Advertise.Peer))
	if !c.TLS.PeerAuto { // else it depends on the cluster
		errs = append(errs, c.exposedPeer())
	}
	if l := c.TLS.PeerLife; c.TLS.PeerCert == "" && (l < peerLifeLeast || l > peerLifeMax) {
		errs.add("tls.peer_life: %v is not within %v and %v", l, peerLifeLeast, peerLifeMax)
	}
	if !slices.Contains(datadir.LogKinds(), c.Storage.Log) {
		errs.add("storage.log: %q is none of segment, pebble and bolt", c.Storage.Log)
	}
	errs.atLeast("storage.reserve_bytes", c.Storage.ReserveBytes, 0)
	errs.atLeast("storage.ballast_bytes", c.Storage.BallastBytes, 0)
	if c.Storage.CacheBytes < 1<<20 {
		errs.add("storage.cache_bytes: %d is below 1 MiB", c.Storage.CacheBytes)
	}
	if c.Storage.ScrubEvery < time.Second {
		errs.add("storage.scrub_every: %v is below 1s", c.Storage.ScrubEvery)
	}
	if e := c.Storage.EraseWithin; e < time.Second || e > eraseWithinMax {
		errs.add("storage.erase_within: %v is not within 1s and %v", e, eraseWithinMax)
	}
	if e := c.Raft.ElectionTimeout; e < 50*time.Millisecond || e > time.Minute {
		errs.add("raft.election_timeout: %v is not within 50ms and 1m", e)
	}
	errs.within("cluster.groups", c.Cluster.Groups, 1, GroupsMax)
	if n := c.Cluster.Replicas; n < 1 || n > ReplicasMax || n%2 == 0 {
		errs.add("cluster.replicas: %d is not an odd number within 1 and %d", n, ReplicasMax)
	}
	return errors.Join(errs...)
}

// ValidateFrontend reports every fault in the settings that a front-end has, too.
func (c Config) ValidateFrontend() error {
	var errs faults
	// The map refuses what is malformed, but only when the directory is in use.
	if !shard.ValidNodeID(shard.NodeID(c.NodeID)) {
		errs.add("node_id: %q is not 1 to %d letters, digits or -_.", c.NodeID, shard.NodeIDBytesMax)
	}
	if !shard.Printable(c.Zone, shard.ZoneBytesMax) {
		errs.add("zone: %q is not at most %d visible ASCII characters without spaces", c.Zone, shard.ZoneBytesMax)
	}
	errs = append(errs, c.Listen.validate(), c.TLS.validate(),
		c.exposed("client", c.Listen.Client, c.TLS.ClientCert, "tls.client_cert and tls.client_key"),
		reachable("client", c.Listen.Client, c.Advertise.Client), c.Log.Validate(), c.validIssuers(), c.Presence.validate(), c.Push.validate(),
		c.Previews.validate(), c.Private.validate(), c.Trace.Validate())
	if _, err := origin.ParseRules(c.Origins); err != nil {
		errs.add("origins: %w", err)
	}
	if r := c.Auth.Registration; r != "" && !slices.Contains(account.Registrations(), r) {
		errs.add("auth.registration: %q is none of %s", c.Auth.Registration, strings.Join(account.Registrations(), ", "))
	}
	if _, ok := usersearch.ParseReach(c.Auth.Findable); !ok && c.Auth.Findable != "" {
		errs.add("auth.findable: %q is none of %s", c.Auth.Findable, strings.Join(usersearch.Reaches(), ", "))
	}
	if i := c.Auth.Inviters; i != "" && i != account.Members && i != account.Admins {
		errs.add("auth.inviters: %q is neither %s nor %s", i, account.Members, account.Admins)
	}
	if c.Cluster.JoinTimeout <= 0 {
		errs.add("cluster.join_timeout: %v is not above 0", c.Cluster.JoinTimeout)
	}
	errs = append(errs, c.Files.validate())
	errs.atLeast("memory.limit_bytes", c.Memory.LimitBytes, 0)
	errs.atLeast("memory.gc_percent", int64(c.Memory.GCPercent), 10)
	if _, err := ratelimit.ParseProxies(c.Proxies); err != nil {
		errs.add("proxies: %w", err)
	}
	errs.within("limits.upgrades", c.Limits.Upgrades, 0, 1e6)
	errs.within("limits.writes", c.Limits.Writes, 0, 1e6)
	errs.within("limits.bad_tokens", c.Limits.BadTokens, 0, 1e6)
	errs.atLeast("drain.per_second", int64(c.Drain.PerSecond), 1)
	if c.StopAfter <= 0 {
		errs.add("stop_after: %v is not above 0", c.StopAfter)
	}
	return errors.Join(errs...)
}

func (l Listen) validate() error {
	errs := faults{validAddress("listen.client", l.Client, true)}
	taken := make(map[string]string)
	for _, p := range []struct{ key, addr string }{{"listen.client", l.Client}, {"listen.peer", l.Peer}, {"listen.debug", l.Debug}} {
		if _, port, err := net.SplitHostPort(p.addr); err != nil || port == "0" {
			continue // another check names it, or it is a free one
		}
		if other, ok := taken[p.addr]; ok {
			errs.add("%s: %s is %s, too: each has a port of its own", p.key, p.addr, other)
		}
		taken[p.addr] = p.key
	}
	if l.Debug != "" {
		errs = append(errs, validAddress("listen.debug", l.Debug, true))
		if !loopback(l.Debug) {
			errs.add("listen.debug: %s is reachable from outside; profiles hold what is in memory, so only loopback will do", l.Debug)
		}
	}
	return errors.Join(errs...)
}

func (t TLS) validate() error {
	var errs faults
	if (t.ClientCert == "") != (t.ClientKey == "") {
		errs.add("tls.client_cert and tls.client_key: give both or none")
	}
	if n := count(t.PeerCert, t.PeerKey, t.PeerCA); n != 0 && n != 3 {
		errs.add("tls.peer_cert, tls.peer_key and tls.peer_ca: give all three or none")
	}
	return errors.Join(errs...)
}

// exposed refuses a port beyond loopback that has no certificate. keys names the settings that would give it one.
func (c Config) exposed(port, addr, cert, keys string) error {
	if c.Insecure || loopback(addr) || cert != "" {
		return nil
	}
	return fmt.Errorf("listen.%s: %s is reachable from outside: give %s, or say --insecure when the network is closed", port, addr, keys)
}

// exposedPeer refuses a peer port beyond loopback in a cluster that makes no certificates.
func (c Config) exposedPeer() error {
	return c.exposed("peer", c.Listen.Peer, c.TLS.PeerCert, "tls.peer_cert, tls.peer_key and tls.peer_ca (this cluster makes no certificates)")
}

// reachable refuses to tell others an address that stands for all of a machine's:
// they would dial themselves.
func reachable(name, bound, told string) error {
	var malformed error
	if told != "" {
		malformed = validAddress("advertise."+name, told, false)
	}
	switch {
	case told == "" && everyAddress(bound):
		return fmt.Errorf("listen.%s: %s is every address of this machine, and nobody can dial that: "+
			"give the one that others shall use, --advertise-%s HOST:PORT", name, bound, name)
	case everyAddress(told):
		return fmt.Errorf("advertise.%s: %s is every address of a machine, and nobody can dial that", name, told)
	}
	return malformed
}

// everyAddress reports whether the host is 0.0.0.0, [::] or left out.
func everyAddress(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false // another check names it, if there is one
	}
	ip, err := netip.ParseAddr(host)
	return host == "" || err == nil && ip.WithZone("").Unmap().IsUnspecified()
}

func validAddress(key, addr string, portZero bool) error {
	_, port, err := net.SplitHostPort(addr)
	if err != nil {
		return fmt.Errorf("%s: %q is not HOST:PORT", key, addr)
	}
	n, err := strconv.Atoi(port)
	if err != nil || n < 0 || n > 65535 || n == 0 && !portZero {
		return fmt.Errorf("%s: %q is not a port", key, port)
	}
	if !shard.Printable(addr, shard.AddrBytesMax) {
		return fmt.Errorf("%s: %q is not at most %d visible ASCII characters", key, addr, shard.AddrBytesMax)
	}
	return nil
}

func loopback(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return true // another check names it
	}
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

func count(values ...string) int {
	n := 0
	for _, v := range values {
		if v != "" {
			n++
		}
	}
	return n
}

// secret gives the token secret as it was given, "" when there is none.
func (a Auth) secret() (string, error) {
	return fromFile("auth.secret", a.Secret, a.SecretFile)
}

// joinToken gives the join token in all its readings, the right one first; none when it
// was not given.
func (c Cluster) joinToken() ([]string, error) {
	given, err := fromFile("cluster.join_token", c.JoinToken, c.JoinTokenFile)
	if err != nil || given == "" {
		return nil, err
	}
	if doubt := textfile.Doubt([]byte(given)); doubt != "" {
		return nil, fmt.Errorf("cluster.join_token: %s", doubt)
	}
	return textfile.Readings([]byte(given)), nil
}

func fromFile(key, value, file string) (string, error) {
	if file == "" {
		return value, nil
	}
	if value != "" {
		return "", fmt.Errorf("%s and %s_file: give one of them", key, key)
	}
	content, err := textfile.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("%s_file: %w", key, err)
	}
	if textfile.Word(content) == "" { // as if it had not been given, another would be made
		return "", fmt.Errorf("%s_file: %s is empty", key, file)
	}
	return string(content), nil
}
