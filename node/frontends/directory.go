// Package frontends tracks the running front-ends and helps clients choose one. Each front-end periodically reports its
// status to every store node over its open stream. Reports are kept in memory. Only the addresses are saved to disk, by the
// [AddressAnnouncer].
//
// Invariants:
//
//	D1  A front-end is listed only while its stream is open and it has reported recently.
//	D2  A draining front-end is listed for operators, but is not offered to clients.
package frontends

import (
	"cmp"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// The reporting interval of a front-end, and how long a report stays valid.
const (
	Every = 5 * time.Second
	life  = 15 * time.Second
)

// ReportBytesMax is the maximum size of an encoded report.
const ReportBytesMax = 4 << 10

// Frontend is the status that a front-end reports to the store nodes.
type Frontend struct {
	ID          shard.NodeID `json:"id"`
	Client      string       `json:"client"` // HOST:PORT
	URL         string       `json:"url"`    // WebSocket URL
	Zone        string       `json:"zone"`
	Version     string       `json:"version"`
	Level       uint32       `json:"level"` // highest supported feature level
	Connections int          `json:"connections"`
	Limit       int          `json:"limit"` // maximum number of connections
	Load        float64      `json:"load"`  // the greater of connection and CPU utilization, from 0 to 1
	Draining    bool         `json:"draining"`
	Trust       uint64       `json:"trust,omitempty"`       // latest version of the trust settings that it has applied
	KeyIDs      []string     `json:"key_ids,omitempty"`     // as in [shard.NodeStatus]; not shown to clients
	BeforeSend  string       `json:"before_send,omitempty"` // fingerprint of the before-send webhook's settings; "" if there is none

	ClockOffsetMS int64 `json:"clock_offset_ms,omitempty"` // as in [shard.ClockStatus]

	Unreachable []shard.NodeID `json:"unreachable,omitempty"` // as in [shard.Health]

	Email shard.EmailStatus `json:"email,omitzero"`
}

// Encode returns the report as JSON.
func (f *Frontend) Encode() []byte {
	b, _ := json.Marshal(f) // cannot fail for this type
	return b
}

// Decode parses and validates a report received from another process.
func Decode(b []byte) (f Frontend, ok bool) {
	if len(b) > ReportBytesMax || json.Unmarshal(b, &f) != nil {
		return f, false
	}
	ok = shard.ValidNodeID(f.ID) && shard.Printable(f.Client, shard.AddrBytesMax) &&
		shard.Printable(f.URL, 2*shard.AddrBytesMax) && shard.Printable(f.Zone, shard.ZoneBytesMax) && f.Load >= 0 && f.Load <= 1
	return f, ok
}

// Directory tracks the front-ends that have reported to a store node.
type Directory struct {
	mu      sync.Mutex // guards the fields below
	told    map[any]told
	reports uint64 // number of reports received
}

type told struct {
	Frontend
	at int64  // from mono.Now
	no uint64 // orders reports that arrived within one clock tick
}

// New returns an empty [Directory].
func New() *Directory { return &Directory{told: make(map[any]told)} }

// Report records a front-end's status report that was received on a stream. If the report is nil or invalid, the
// front-end of that stream is removed from the directory.
func (d *Directory) Report(stream any, report []byte) {
	var f Frontend
	ok := len(report) > 0
	if ok {
		f, ok = Decode(report)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if ok {
		d.reports++
		d.told[stream] = told{f, mono.Now(), d.reports}
	} else {
		delete(d.told, stream)
	}
}

// Listing returns [Directory.List] as JSON, for another process to parse with [ReadListing].
func (d *Directory) Listing() []byte {
	b, _ := json.Marshal(d.List()) // cannot fail for this type
	return b
}

// ReadListing parses the result of [Directory.Listing].
func ReadListing(b []byte) (all []Frontend, err error) { return all, json.Unmarshal(b, &all) }

// List returns the front-ends that have reported recently, sorted by ID.
func (d *Directory) List() []Frontend {
	d.mu.Lock()
	defer d.mu.Unlock()
	newest := make(map[[2]string]told) // a reconnected front-end can briefly have two streams
	for _, t := range d.told {
		key := [2]string{string(t.ID), t.Client}
		if mono.Since(t.at) < life && t.no > newest[key].no {
			newest[key] = t
		}
	}
	all := make([]Frontend, 0, len(newest))
	for _, t := range newest {
		all = append(all, t.Frontend)
	}
	slices.SortFunc(all, func(a, b Frontend) int { return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Client, b.Client)) })
	return all
}

// Followed reports whether all listed front-ends have applied the given version of the cluster's trust settings (the
// TLS mode and the trusted CAs).
func (d *Directory) Followed(trust uint64) bool {
	return !slices.ContainsFunc(d.List(), func(f Frontend) bool { return f.Trust < trust })
}
