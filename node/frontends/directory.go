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

// How often a front-end reports, and how long a report counts.
const (
	Every = 5 * time.Second
	life  = 15 * time.Second
)

// ReportBytesMax bounds an encoded report.
const ReportBytesMax = 4 << 10

// Frontend is what a front-end reports of itself.
type Frontend struct {
	ID          shard.NodeID `json:"id"`
	Client      string       `json:"client"` // HOST:PORT
	URL         string       `json:"url"`    // of its socket
	Zone        string       `json:"zone"`
	Version     string       `json:"version"`
	Level       uint32       `json:"level"` // the newest that it reads
	Connections int          `json:"connections"`
	Limit       int          `json:"limit"` // of connections
	Load        float64      `json:"load"`  // 0 to 1: of the connections or of the processors, what is larger
	Draining    bool         `json:"draining"`
	Trust       uint64       `json:"trust,omitempty"`   // the version of the map's trust that it has followed
	KeyIDs      []string     `json:"key_ids,omitempty"` // as [shard.NodeStatus] has them; not for clients
}

// Encode gives the report.
func (f *Frontend) Encode() []byte {
	b, _ := json.Marshal(f) // it has nothing that JSON lacks
	return b
}

// Decode reads a report, which somebody else wrote.
func Decode(b []byte) (f Frontend, ok bool) {
	if len(b) > ReportBytesMax || json.Unmarshal(b, &f) != nil {
		return f, false
	}
	ok = shard.ValidNodeID(f.ID) && shard.Printable(f.Client, shard.AddrBytesMax) &&
		shard.Printable(f.URL, 2*shard.AddrBytesMax) && shard.Printable(f.Zone, shard.ZoneBytesMax) && f.Load >= 0 && f.Load <= 1
	return f, ok
}

// Directory is what a store node has heard.
type Directory struct {
	mu      sync.Mutex // guards the rest
	told    map[any]told
	reports uint64 // so far
}

type told struct {
	Frontend
	at int64  // as mono.Now
	no uint64 // orders reports that came within one tick of the clock
}

// New makes an empty directory.
func New() *Directory { return &Directory{told: make(map[any]told)} }

// Report takes what came on a stream; nil says that the stream has ended.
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

// Listing is [Directory.List] for another process, which reads it by [ReadListing].
func (d *Directory) Listing() []byte {
	b, _ := json.Marshal(d.List()) // it has nothing that JSON lacks
	return b
}

// ReadListing reads it.
func ReadListing(b []byte) (all []Frontend, err error) { return all, json.Unmarshal(b, &all) }

// List gives the front-ends by their names.
func (d *Directory) List() []Frontend {
	d.mu.Lock()
	defer d.mu.Unlock()
	newest := make(map[[2]string]told) // one that has come back may have two streams for a moment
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

// Followed reports whether all front-ends that are listed have followed a version of the map's trust.
func (d *Directory) Followed(trust uint64) bool {
	return !slices.ContainsFunc(d.List(), func(f Frontend) bool { return f.Trust < trust })
}
