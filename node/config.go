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

	"github.com/chatnode/chatnode/auth/secretfile"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/internal/net/safedial"
	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/internal/ops/trace"
	"github.com/chatnode/chatnode/node/credentials"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/account/usersearch"
	"github.com/chatnode/chatnode/service/beforesend"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/service/email"
	"github.com/chatnode/chatnode/service/files/attachments"
	"github.com/chatnode/chatnode/service/linkpreview"
	"github.com/chatnode/chatnode/service/listindexer"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
)

// Config is all that an operator can set. Start from [Default]. Keys, flags and their help come from the tags of
// the fields, as package config describes.
type Config struct {
	NodeID    string        `json:"node_id" help:"permanent, unique ID of this node; the value auto generates an ID for each new data directory"`
	DataDir   string        `json:"data_dir" help:"directory in which this node stores its data"`
	Zone      string        `json:"zone" help:"failure domain, such as an availability zone; replicas are spread across zones"`
	Listen    Listen        `json:"listen"`
	Advertise Advertise     `json:"advertise"`
	Origins   []string      `json:"origins" help:"additional browser origins that may call the API (CORS), such as https://example.org"`
	Auth      Auth          `json:"auth"`
	TLS       TLS           `json:"tls"`
	Insecure  bool          `json:"insecure" help:"allow non-loopback listeners without TLS; use only on a trusted private network"`
	Storage   Storage       `json:"storage"`
	Files     Files         `json:"files"`
	Raft      Raft          `json:"raft"`
	Cluster   Cluster       `json:"cluster"`
	Presence  Presence      `json:"presence"`
	Push      Push          `json:"push"`
	Email     Email         `json:"email"`
	Previews  Previews      `json:"previews"`
	Calls     Calls         `json:"calls"`
	Private   Private       `json:"private"`
	Reports   Reports       `json:"reports"`
	Search    Search        `json:"search"`
	Changes   Changes       `json:"changes"`
	ListIndex ListIndex     `json:"list_index"`
	Log       obs.LogConfig `json:"log"`
	Trace     trace.Config  `json:"trace"`
	Memory    Memory        `json:"memory"`
	Proxies   []string      `json:"proxies" help:"networks of reverse proxies whose X-Forwarded-For header is trusted, such as 10.0.0.0/8"`
	Limits    Limits        `json:"limits"`
	Drain     Drain         `json:"drain"`
	StopAfter time.Duration `json:"stop_after" help:"maximum time to wait for a graceful shutdown"`

	BeforeSend BeforeSend `json:"before_send"`
}

// Listen holds the addresses that the node binds. Port 0 takes a free one.
type Listen struct {
	Client string `json:"client" help:"address to listen on for HTTP and WebSocket clients"`
	Peer   string `json:"peer" help:"address to listen on for other nodes and front-ends"`
	Debug  string `json:"debug" help:"loopback address on which to serve pprof profiles and metrics (default: disabled)"`
}

// Advertise holds the addresses that others reach the node by, when these are
// not the bound ones.
type Advertise struct {
	Client string `json:"client" help:"address that clients use to reach this node (default: the client listen address)"`
	Peer   string `json:"peer" help:"address that other nodes use to reach this node (default: the peer listen address)"`
}

// Auth says how callers prove who they are.
type Auth struct {
	Secret     string `json:"secret"` // of the tokens; no flag, since flags are public
	SecretFile string `json:"secret_file" help:"file that contains the secret for signing and verifying tokens"`
	Audience   string `json:"audience" help:"required aud claim of tokens (default: tokens must not have one)"`

	AcceptSecretFiles []string `json:"accept_secret_files" help:"files that contain additional auth secrets, which are accepted during a secret rotation"`
	Issuers           []Issuer `json:"issuers"` // whose tokens hold besides those of the secrets
	Registration      string   `json:"registration" help:"who can register an account: open (anyone), invite or closed"`
	Inviters          string   `json:"inviters" help:"who can create invite links that let new users register: everyone, members or admins"`
	Passwords         bool     `json:"passwords" help:"allow password sign-in and registration; set to false to require SSO"`
	Findable          string   `json:"findable" help:"who can find a user by name: everyone, shared (users in a common conversation) or nobody"`

	SignInRetention time.Duration `json:"sign_in_retention" deletes:"true" help:"how long the sign-in history of users is kept; 0 writes it only to the log"`
}

func defaultAuth() Auth {
	return Auth{
		Registration: account.Invite, Inviters: account.Members, Passwords: true, Findable: usersearch.Shared.String(), SignInRetention: 90 * 24 * time.Hour,
	}
}

// TLS configures the certificates of the client port and the peer port.
type TLS = credentials.TLSConfig

// Storage says how data is kept.
type Storage struct {
	Log          string `json:"log" help:"storage engine for Raft logs: segment, pebble or bolt"`
	IOUring      string `json:"io_uring" help:"when to write the Raft log through io_uring: auto (except under a seccomp filter), always or never"`
	ReserveBytes int64  `json:"reserve_bytes" help:"reject new messages when free disk space falls below this many bytes"`
	BallastBytes int64  `json:"ballast_bytes" help:"size in bytes of a placeholder file that you can delete when the disk is full"`
	CacheBytes   int64  `json:"cache_bytes" help:"size in bytes of the in-memory cache for stored data"`

	EraseWithin time.Duration `json:"erase_within" help:"maximum time from the deletion of a message until its content is purged from disk"`
	ScrubEvery  time.Duration `json:"scrub_every" help:"interval between background scans of stored data for corruption"`

	ErasureGrace time.Duration `json:"erasure_grace" help:"how long the erasure of a user waits for delayed messages before its final pass"`

	MoveBytesPerSecond int64 `json:"move_bytes_per_second" help:"rate at which a node copies slots to other Raft groups (0 = 2 MiB per CPU core, at least 8 MiB)"`

	FullDepthPurges bool `json:"full_depth_purges" help:"purge through all levels of the storage engine; a slower fallback if purges fail"`
	CopyRows        bool `json:"copy_rows" help:"send rows instead of table files to new replicas and backups; a slower fallback if copies fail"`
}

// Raft holds the timeouts of consensus.
type Raft struct {
	ElectionTimeout time.Duration `json:"election_timeout" flag:"election-timeout" help:"time without contact from the leader before a Raft election starts"`
}

// Cluster says how this node becomes part of one. All but Peers and Replicas count once,
// when the directory is empty.
type Cluster struct {
	Peers         []string      `json:"peers" flag:"peer" help:"peer addresses (HOST:PORT) of cluster nodes; repeatable or comma-separated"`
	Groups        int           `json:"groups" flag:"groups" help:"number of Raft groups (shards) in a new cluster"`
	Replicas      int           `json:"replicas" flag:"replicas" help:"number of replicas of each Raft group: 1, 3, 5 or 7"`
	JoinToken     string        `json:"join_token"` // no flag
	JoinTokenFile string        `json:"join_token_file" flag:"join-token-file" help:"file that contains the token for joining the cluster"`
	JoinTimeout   time.Duration `json:"join_timeout" flag:"join-timeout" help:"maximum time to keep trying to join the cluster"`
	Abandon       string        `json:"abandon" flag:"abandon" help:"ID of a cluster whose data the node sets aside for chatnode init --recover or --restore"`
	Discard       string        `json:"discard" flag:"discard" help:"ID of a restored cluster whose data the node deletes, to return to the abandoned cluster"`
}

// Memory bounds what the Go runtime takes.
type Memory struct {
	LimitBytes int64 `json:"limit_bytes" help:"soft memory limit of the Go runtime in bytes (0 = unlimited; if unset, it is derived from the available memory)"`
	GCPercent  int   `json:"gc_percent" help:"heap growth in percent that triggers a garbage collection, like GOGC"`
	HugePages  bool  `json:"huge_pages" help:"request transparent huge pages for the heap (Linux only)"`
}

// Limits bounds what clients may do.
type Limits struct {
	Upgrades    int `json:"upgrades" help:"rate limit for new WebSocket connections, per second for each IP address (0 = unlimited)"`
	Writes      int `json:"writes" help:"rate limit for messages and other writes, per second for each user (0 = unlimited)"`
	GuestWrites int `json:"guest_writes" help:"like limits.writes, but only for guests and confined tokens, such as those of visitors (0 = unlimited)"`
	BadTokens   int `json:"bad_tokens" help:"rate limit for invalid tokens, per minute for each IP address (0 = unlimited)"`

	Connections int `json:"connections" help:"maximum number of WebSocket connections to this server (0 = one per 48 KiB of memory)"`

	UserConnections int `json:"user_connections" help:"maximum number of one user's WebSockets, streams and long polls on this server (0 = unlimited)"`
}

// Bursts that are taken at once.
const (
	upgradesBurst = 20 // seconds: many may sit behind one address
	writesBurst   = 4
)

// Drain says how clients are sent to others.
type Drain struct {
	PerSecond int `json:"per_second" help:"number of clients redirected to other servers per second during a drain or shutdown"`
}

// Bounds of the configuration.
const (
	GroupsMax   = shard.GroupsMax
	ReplicasMax = 7

	eraseWithinLeast = time.Second
	eraseWithinMax   = 30 * 24 * time.Hour
	peerLifeLeast    = 3 * time.Second
	peerLifeMax      = 10 * 365 * 24 * time.Hour
)

// Default is a configuration that starts on loopback once it has a data
// directory and a secret.
func Default() Config {
	host, err := os.Hostname()
	if err != nil || !shard.ValidNodeID(shard.NodeID(host)) {
		host = "node1"
	}
	return Config{
		NodeID: host,
		Listen: Listen{Client: "127.0.0.1:7400", Peer: "127.0.0.1:7401"},
		TLS:    TLS{PeerAuto: true, PeerLife: 90 * 24 * time.Hour},
		Storage: Storage{
			Log: "segment", ReserveBytes: 512 << 20, CacheBytes: defaultCacheBytes, EraseWithin: 24 * time.Hour, ScrubEvery: 24 * time.Hour,
			ErasureGrace: 10 * time.Minute, IOUring: "auto",
		},
		Files:     attachments.DefaultConfig(),
		Auth:      defaultAuth(),
		Raft:      Raft{ElectionTimeout: time.Second},
		Cluster:   Cluster{Groups: 8, Replicas: 3, JoinTimeout: time.Minute},
		Presence:  presence.DefaultSettings(),
		Push:      push.DefaultConfig(),
		Email:     email.DefaultConfig(),
		Previews:  linkpreview.DefaultConfig(),
		Private:   Private{Allow: "no"},
		Limits:    Limits{GuestWrites: 10, UserConnections: 2000},
		Reports:   Reports{Conv: "chatnode:reports"},
		Search:    search.DefaultConfig(),
		Changes:   changestream.DefaultConfig(),
		ListIndex: listindexer.DefaultConfig(),
		Log:       obs.LogConfig{Level: "info", Format: "text"},
		Trace:     trace.DefaultConfig(),
		Memory:    Memory{GCPercent: 100, HugePages: true},
		Drain:     Drain{PerSecond: 1000},
		StopAfter: 15 * time.Second,

		BeforeSend: beforesend.DefaultConfig(),
	}
}

// faults collects what is wrong with a configuration. It may hold nils.
type faults []error

func (f *faults) add(format string, args ...any) { *f = append(*f, fmt.Errorf(format, args...)) }

func (f *faults) atLeast(key string, n, least int64) {
	if n < least {
		f.add("%s: %d is too small: must be at least %d", key, n, least)
	}
}

func (f *faults) within(key string, n, least, most int) {
	if n < least || n > most {
		f.add("%s: %d is out of range: must be between %d and %d", key, n, least, most)
	}
}

// Validate reports every fault at once, each under its key.
func (c Config) Validate() error {
	errs := faults{c.ValidateFrontend(), c.Changes.Validate(), c.ListIndex.Validate()}
	if c.DataDir == "" {
		errs.add("data_dir: a data directory is required: set --data-dir")
	}
	errs = append(errs, validAddress("listen.peer", c.Listen.Peer, true), reachable("peer", c.Listen.Peer, c.Advertise.Peer))
	if !c.TLS.PeerAuto { // else it depends on the cluster
		errs = append(errs, c.exposedPeer())
	}
	if l := c.TLS.PeerLife; c.TLS.PeerCert == "" && (l < peerLifeLeast || l > peerLifeMax) {
		errs.add("tls.peer_life: %v is out of range: must be between %v and %v", l, peerLifeLeast, peerLifeMax)
	}
	if !slices.Contains(datadir.LogKinds(), c.Storage.Log) {
		errs.add("storage.log: must be segment, pebble or bolt, got %q", c.Storage.Log)
	}
	if !slices.Contains([]string{"auto", "always", "never"}, c.Storage.IOUring) {
		errs.add("storage.io_uring: must be auto, always or never, got %q", c.Storage.IOUring)
	}
	errs.atLeast("storage.reserve_bytes", c.Storage.ReserveBytes, 0)
	errs.atLeast("storage.ballast_bytes", c.Storage.BallastBytes, 0)
	if rate := c.Storage.MoveBytesPerSecond; rate != 0 {
		errs.atLeast("storage.move_bytes_per_second", rate, 1<<20)
	}
	if c.Storage.CacheBytes < 1<<20 {
		errs.add("storage.cache_bytes: %d is too small: must be at least 1048576 (1 MiB)", c.Storage.CacheBytes)
	}
	if c.Storage.ScrubEvery < time.Second {
		errs.add("storage.scrub_every: %v is too short: must be at least 1s", c.Storage.ScrubEvery)
	}
	if e := c.Storage.EraseWithin; e < eraseWithinLeast || e > eraseWithinMax {
		errs.add("storage.erase_within: %v is out of range: must be between 1s and %v", e, eraseWithinMax)
	}
	if e := c.Storage.ErasureGrace; e < time.Second || e > 24*time.Hour {
		errs.add("storage.erasure_grace: %v is out of range: must be between 1s and 24h", e)
	}
	if e := c.Raft.ElectionTimeout; e < 50*time.Millisecond || e > time.Minute {
		errs.add("raft.election_timeout: %v is out of range: must be between 50ms and 1m", e)
	}
	errs.within("cluster.groups", c.Cluster.Groups, 1, GroupsMax)
	if n := c.Cluster.Replicas; n < 1 || n > ReplicasMax || n%2 == 0 {
		errs.add("cluster.replicas: %d is invalid: must be an odd number between 1 and %d", n, ReplicasMax)
	}
	return errors.Join(errs...)
}

// ValidateFrontend reports every fault in the settings that a front-end has, too.
func (c Config) ValidateFrontend() error {
	var errs faults
	// The map refuses what is malformed, but only when the directory is in use.
	if !shard.ValidNodeID(shard.NodeID(c.NodeID)) {
		errs.add("node_id: %q is invalid: use 1 to %d letters, digits, hyphens, underscores or dots", c.NodeID, shard.NodeIDBytesMax)
	}
	if !shard.Printable(c.Zone, shard.ZoneBytesMax) {
		errs.add("zone: %q is invalid: use at most %d printable ASCII characters without spaces", c.Zone, shard.ZoneBytesMax)
	}
	errs = append(errs, c.Listen.validate(), c.TLS.Validate(),
		c.exposed("client", c.Listen.Client, c.TLS.ClientCert, "tls.client_cert and tls.client_key"),
		reachable("client", c.Listen.Client, c.Advertise.Client), c.Log.Validate(), c.validIssuers(), c.Presence.Validate(), c.Push.Validate(),
		c.Previews.Validate(), c.Calls.Validate(), c.Private.validate(), c.Reports.validate(), c.Trace.Validate())
	if _, err := origin.ParseRules(c.Origins); err != nil {
		errs.add("origins: %w", err)
	}
	if r := c.Auth.Registration; r != "" && !slices.Contains(account.Registrations(), r) {
		errs.add("auth.registration: %q is invalid: must be one of %s", c.Auth.Registration, strings.Join(account.Registrations(), ", "))
	}
	if _, ok := usersearch.ParseReach(c.Auth.Findable); !ok && c.Auth.Findable != "" {
		errs.add("auth.findable: %q is invalid: must be one of %s", c.Auth.Findable, strings.Join(usersearch.Reaches(), ", "))
	}
	if i := c.Auth.Inviters; i != "" && i != account.Everyone && i != account.Members && i != account.Admins {
		errs.add("auth.inviters: %q is invalid: must be %s, %s or %s", i, account.Everyone, account.Members, account.Admins)
	}
	if c.Auth.SignInRetention < 0 {
		errs.add("auth.sign_in_retention: must not be negative, got %v", c.Auth.SignInRetention)
	}
	if c.Cluster.Abandon != "" && !datadir.ValidAbandon(c.Cluster.Abandon) {
		errs.add("cluster.abandon: must be a cluster ID as chatnode status prints it, optionally followed by /2, /3 and so on, got %q", c.Cluster.Abandon)
	}
	if c.Cluster.Discard != "" && !shard.ValidCluster(c.Cluster.Discard) {
		errs.add("cluster.discard: must be a cluster ID as chatnode status prints it, got %q", c.Cluster.Discard)
	}
	if c.Cluster.JoinTimeout <= 0 {
		errs.add("cluster.join_timeout: must be positive, got %v", c.Cluster.JoinTimeout)
	}
	errs = append(errs, c.Files.Validate(), c.BeforeSend.Validate(), c.Email.Validate())
	errs.atLeast("memory.limit_bytes", c.Memory.LimitBytes, 0)
	errs.atLeast("memory.gc_percent", int64(c.Memory.GCPercent), 10)
	if _, err := safedial.ParseNetworks(c.Proxies); err != nil {
		errs.add("proxies: %w", err)
	}
	errs.within("limits.upgrades", c.Limits.Upgrades, 0, 1e6)
	errs.within("limits.connections", c.Limits.Connections, 0, 1e8)
	errs.within("limits.user_connections", c.Limits.UserConnections, 0, 1e8)
	errs.within("limits.writes", c.Limits.Writes, 0, 1e6)
	errs.within("limits.guest_writes", c.Limits.GuestWrites, 0, 1e6)
	errs.within("limits.bad_tokens", c.Limits.BadTokens, 0, 1e6)
	errs.atLeast("drain.per_second", int64(c.Drain.PerSecond), 1)
	if c.StopAfter <= 0 {
		errs.add("stop_after: must be positive, got %v", c.StopAfter)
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
			errs.add("%s: %s is also used by %s: give each listener its own port", p.key, p.addr, other)
		}
		taken[p.addr] = p.key
	}
	if l.Debug != "" {
		errs = append(errs, validAddress("listen.debug", l.Debug, true))
		if !loopback(l.Debug) {
			errs.add("listen.debug: %s is not a loopback address: profiles expose process memory, so use an address such as 127.0.0.1", l.Debug)
		}
	}
	return errors.Join(errs...)
}

// exposed refuses a port beyond loopback that has no certificate. keys names the settings that would give it one.
func (c Config) exposed(port, addr, cert, keys string) error {
	if c.Insecure || loopback(addr) || cert != "" {
		return nil
	}
	return fmt.Errorf("listen.%s: %s is reachable from other machines but has no TLS: set %s, or pass --insecure on a trusted private network", port, addr, keys)
}

// exposedPeer refuses a peer port beyond loopback in a cluster that makes no certificates.
func (c Config) exposedPeer() error {
	return c.exposed("peer", c.Listen.Peer, c.TLS.PeerCert, "tls.peer_cert, tls.peer_key and tls.peer_ca (this cluster does not issue its own certificates)")
}

// allowsPlaintextPeer reports whether a new node or front-end may trust a peer that responds without TLS, which anyone on the network could
// have done. The setting `insecure` is not enough, because every node behind a proxy has it for its client port.
func (c Config) allowsPlaintextPeer(addr string) bool {
	return !c.TLS.PeerAuto || loopback(addr) && loopback(c.Listen.Peer)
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
		return fmt.Errorf("listen.%s: %s is a wildcard address, which cannot be advertised: "+
			"set a reachable address with --advertise-%s HOST:PORT", name, bound, name)
	case everyAddress(told):
		return fmt.Errorf("advertise.%s: %s is a wildcard address: use a host name or IP address that other machines can connect to", name, told)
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
		return fmt.Errorf("%s: %q must have the form HOST:PORT", key, addr)
	}
	n, err := strconv.Atoi(port)
	if err != nil || n < 0 || n > 65535 || n == 0 && !portZero {
		return fmt.Errorf("%s: %q is not a valid port number", key, port)
	}
	if !shard.Printable(addr, shard.AddrBytesMax) {
		return fmt.Errorf("%s: %q is invalid: use at most %d printable ASCII characters", key, addr, shard.AddrBytesMax)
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

// secret gives the auth secret as it was given, "" when there is none.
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
	if doubt := secretfile.Doubt([]byte(given)); doubt != "" {
		return nil, fmt.Errorf("cluster.join_token: %s", doubt)
	}
	return secretfile.Readings([]byte(given)), nil
}

func fromFile(key, value, file string) (string, error) {
	if file == "" {
		return value, nil
	}
	if value != "" {
		return "", fmt.Errorf("%s and %s_file: set only one of them", key, key)
	}
	content, err := textfile.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("%s_file: %w", key, err)
	}
	if secretfile.Word(content) == "" { // as if it had not been given, another would be made
		return "", fmt.Errorf("%s_file: %s is empty", key, file)
	}
	return string(content), nil
}
