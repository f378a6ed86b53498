package chaos

import (
	"log/slog"
	"slices"
	"time"

	"github.com/chatnode/chatnode/bench/internal/valid"
	"github.com/chatnode/chatnode/bench/workload"
)

// Config describes one run. Start from [DefaultConfig].
type Config struct {
	Binary string // the chatnode to run
	Dir    string // takes history, logs and data; made by the run, must not be there
	Seed   uint64

	OldBinary string // if set, the release that the cluster starts with

	MemoryMiB   int // limit of each node and front-end; 0 for none
	Descriptors int // their limit on open files; 0 for the inherited limit

	Nodes     int
	Groups    int
	Frontends int      // that clients connect to; with 0 they connect to the nodes, unless a fault needs front-ends
	Faults    []string // names of [Faults]; empty = none
	Pairs     bool     // two faults at a time

	Load     time.Duration // how long faults and load go on together
	Calm     time.Duration // longest pause between two faults
	Liveness time.Duration // bound for everything to work after the heal

	Clients       int     // writing devices
	Conversations int     // each with all of them as members
	Guests        int     // users that are added and removed
	Rate          float64 // operations a second and client
	TextBytesMax  int
	Changes       bool // enable the change stream, and run a consumer that is killed, too

	NodeEnv []string // added to the environment of the nodes
	Keep    bool     // keep the directory of a run without violations
	Logger  *slog.Logger
}

// OpsMax bounds the planned operations of a run.
const OpsMax = 2_000_000

// DefaultConfig is a run of one minute with kills and pauses.
func DefaultConfig() Config {
	return Config{
		Seed: 1, Nodes: 3, Groups: 8,
		Faults: []string{"kill", "kill-leader", "kill-all", "pause"},
		Load:   time.Minute, Calm: 2 * time.Second, Liveness: time.Minute,
		Clients: 20, Conversations: 8, Guests: 3, Rate: 20, TextBytesMax: 400, Changes: true,
	}
}

// wholeNodes is how many nodes can bear that one of them loses its data.
const wholeNodes = 3

// Validate reports every fault of the configuration at once.
func (c Config) Validate() error {
	var errs valid.Errors
	errs.Within("nodes", c.Nodes, 1, 7)
	errs.Within("groups", c.Groups, 1, 1024)
	errs.Within("frontends", c.Frontends, 0, 9)
	errs.Within("clients", c.Clients, 1, 60)
	errs.Within("conversations", c.Conversations, 1, 200)
	errs.Within("guests", c.Guests, 0, 20)
	errs.Within("text_bytes_max", c.TextBytesMax, 1, 64<<10)
	errs.Within("memory_mib", c.MemoryMiB, 0, 1<<20)
	errs.Within("descriptors", c.Descriptors, 0, 1<<20)
	if c.Binary == "" || c.Dir == "" {
		errs.Addf("binary and dir are both required")
	}
	if c.Load <= 0 || c.Load > 24*time.Hour || c.Liveness <= 0 || c.Calm <= 0 {
		errs.Addf("load, calm and liveness must be positive, and load must be at most 24h")
	}
	if ops := c.Rate * float64(c.Clients) * c.Load.Seconds(); !(c.Rate > 0 && ops <= OpsMax) {
		errs.Addf("rate: %v per second results in %.0f operations; the total must be between 1 and %d", c.Rate, ops, OpsMax)
	}
	for _, name := range c.Faults {
		f, ok := find(name)
		switch {
		case !ok:
			errs.Addf("faults: %q is not one of %v", name, Names())
		case f.needs.releases && c.OldBinary == "":
			errs.Addf("faults: %s needs two releases; pass the older one as --old-binary", name)
		case name == "clock-restart" && c.limited(): // the shell that applies them would get the wrong clock instead of the node
			errs.Addf("faults: %s cannot be combined with memory or descriptor limits; use the fault clock", name)
		case f.needs.zones && c.Nodes < 3:
			errs.Addf("faults: %s needs three zones; use at least 3 nodes", name)
		case f.needs.clock && c.Nodes < 3:
			errs.Addf("faults: %s needs a majority of correct clocks; use at least 3 nodes", name)
		case f.needs.whole && c.Nodes < wholeNodes:
			errs.Addf("faults: %s destroys a node's data, which a cluster of %d nodes cannot tolerate; use at least %d nodes", name, c.Nodes, wholeNodes)
		}
	}
	return errs.Err()
}

// needs joins what the chosen faults need.
func (c Config) needs() needs {
	var n needs
	for _, name := range c.Faults {
		f, _ := find(name)
		n.network = n.network || f.needs.network
		n.delays = n.delays || f.needs.delays
		n.disks = n.disks || f.needs.disks
		n.files = n.files || f.needs.files
		n.clock = n.clock || f.needs.clock
		n.frontends = n.frontends || f.needs.frontends
		n.zones = n.zones || f.needs.zones
		n.scrub = n.scrub || f.needs.scrub
		n.moves = n.moves || f.needs.moves
	}
	return n
}

// workload returns the configuration of the clients.
func (c Config) workload() workload.Config {
	w := workload.DefaultConfig()
	w.OldNodes = c.OldBinary != ""
	w.Seed, w.Load, w.Liveness, w.EraseWithin, w.Logger = c.Seed, c.Load, c.Liveness, eraseWithin, c.Logger
	w.Clients, w.Conversations, w.Guests, w.Rate, w.TextBytesMax = c.Clients, c.Conversations, c.Guests, c.Rate, c.TextBytesMax
	w.SlotMoves, w.Keyless = c.needs().moves, onlyBetweenNodes(c.Faults)
	if !c.Changes {
		w.Features = without(w.Features, workload.Changes)
	}
	return w
}

// onlyBetweenNodes reports whether the faults can delay a request only after a node has received it. Only then does a client need no
// idempotency keys.
func onlyBetweenNodes(faults []string) bool {
	return !slices.ContainsFunc(faults, func(f string) bool { return f != "one-way" && f != "bridge" && f != "split" })
}
