package plan

import (
	"bytes"
	_ "embed" // the figures of the machine that the project was measured on
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
)

//go:embed figures.json
var measured []byte

// Figures are what was measured on one machine. CPU is of one core.
type Figures struct {
	Machine string `json:"machine"` // what was measured on, for the reader
	Command string `json:"command"` // that shows the figures

	AppendCPUMicros   float64 `json:"append_cpu_us"`           // one command on three replicas, without its share of the Raft log entry
	DeliveryCPUMicros float64 `json:"delivery_cpu_us"`         // one entry pushed to one socket
	HeartbeatMicros   float64 `json:"heartbeat_cpu_us"`        // one ping and its pong
	GroupAppendsMax   float64 `json:"group_appends_per_s_max"` // of one Raft group whose disks and cores are its own
	EntryDiskBytes    float64 `json:"entry_disk_bytes"`        // one message in the history of one replica, without its text
	ConnectionBytes   float64 `json:"connection_bytes"`        // memory of one idle socket
	NodeBaseBytes     float64 `json:"node_base_bytes"`         // memory of an idle node

	// Presence of one connected user, each second: for the nodes that lead the groups, and where clients
	// are connected. Files may lack them.
	PresenceStoreMicros float64 `json:"presence_store_cpu_us,omitempty"`
	PresenceFrontMicros float64 `json:"presence_front_cpu_us,omitempty"`

	// Files of release 0.4.0 lack the following figures. The model then assumes full batches, and omits the other costs.
	EntryMicros       float64 `json:"raft_entry_cpu_us,omitempty"`    // one Raft log entry on three replicas, without its commands
	CommitMillis      float64 `json:"commit_ms,omitempty"`            // time to commit an entry on idle nodes
	MarkMicros        float64 `json:"read_position_cpu_us,omitempty"` // one read position update on three replicas
	PushMicros        float64 `json:"push_cpu_us,omitempty"`          // one notification, without its log entries and per-node and per-group reads
	ListMicros        float64 `json:"list_cpu_us,omitempty"`          // one conversation list, without the following two costs
	ListNodeMicros    float64 `json:"list_node_cpu_us,omitempty"`     // for each node that a list queries; also used for other small requests
	ListGroupMicros   float64 `json:"list_group_cpu_us,omitempty"`    // for each Raft group that a list queries
	ListUpdateMicros  float64 `json:"list_update_cpu_us,omitempty"`   // one changed row for a client that watches its list, and its reaction
	IdleNodeMicros    float64 `json:"idle_node_cpu_us,omitempty"`     // each second
	IdleReplicaMicros float64 `json:"idle_replica_cpu_us,omitempty"`  // each second, for one replica of a Raft group

	// Files of release 0.5.0 lack the following figures. The model then omits their costs, and assumes that text is not compressed.
	TextDiskRatio  float64 `json:"text_disk_ratio,omitempty"`   // stored bytes per byte of text, after compression
	IndexDiskRatio float64 `json:"index_disk_ratio,omitempty"`  // bytes of the search index per byte of text
	RoundMicros    float64 `json:"raft_round_cpu_us,omitempty"` // the syncs and wake-ups that concurrent entries share; EntryMicros omits them

	// Files of release 0.7.0 lack the following figure. It covers the subscription, the settings, the verification and presence.
	OpenMicros float64 `json:"open_cpu_us,omitempty"` // opening one conversation in the web client

	// chatbench scale measures the following figures. Each is for one replica, and the bytes are stored bytes without the search index.
	UncachedAppendMicros float64 `json:"uncached_append_cpu_us,omitempty"`   // loading a conversation for a command
	UncachedRowMicros    float64 `json:"uncached_row_cpu_us,omitempty"`      // loading one row of a conversation list
	IndexMicros          float64 `json:"index_cpu_us,omitempty"`             // adding one message to a search index that is being rebuilt
	RewriteRate          float64 `json:"rewrite_bytes_per_core_s,omitempty"` // compacting the last level
	ScrubRate            float64 `json:"scrub_bytes_per_core_s,omitempty"`
	BackupRate           float64 `json:"backup_bytes_per_core_s,omitempty"`         // on the node that sends the data
	BackupProcessRate    float64 `json:"backup_process_bytes_per_core_s,omitempty"` // in chatnode backup
	MoveRate             float64 `json:"move_bytes_per_core_s,omitempty"`           // source and target together
	SnapshotRate         float64 `json:"snapshot_bytes_per_core_s,omitempty"`       // sender and receiver together

	// Go benchmarks measure the following figures: ListIndex in shard/store, and Board in service/listindexer. Older files lack them.
	IndexReadMicros   float64 `json:"list_index_read_cpu_us,omitempty"`   // loading, encoding and decoding an uncached index of 50 entries
	IndexUpdateMicros float64 `json:"list_index_update_cpu_us,omitempty"` // changing one entry of it, on one replica of the user's Raft group
	IndexRecordMicros float64 `json:"list_index_record_cpu_us,omitempty"` // recording and settling that change, on one replica of the conversation's
	IndexEntryMicros  float64 `json:"list_index_entry_cpu_us,omitempty"`  // computing the new entry, on the conversation's leader
	LeaseMicros       float64 `json:"list_lease_cpu_us,omitempty"`        // renewing a lease while all of 1,024 Raft groups owe updates

	// The following figures are from single measurements on small clusters, and no command measures them again. Older files lack them.
	FrontLinkMicros float64 `json:"frontend_link_cpu_us,omitempty"` // each second, on a node for one front-end; assumed for the other end too
	FrontLinkBytes  float64 `json:"frontend_link_bytes,omitempty"`  // the same for memory
	NodeLinkBytes   float64 `json:"node_link_bytes,omitempty"`      // memory on a store node for a link to another
	FollowBytes     float64 `json:"follow_bytes,omitempty"`         // memory on a leader for one user whose list is followed there

	// BenchmarkBackupMemory in test/e2e/filetools measures the following figure. Older files lack it.
	BackupObjectMicros float64 `json:"backup_object_cpu_us,omitempty"` // in a repeated backup to S3 with --keep, for each attachment or preview
}

// Measured are the figures of the project's own machine.
func Measured() (Figures, error) { return ParseFigures(measured) }

// ParseFigures reads a figures file and refuses one with a missing or unknown
// field.
func ParseFigures(b []byte) (Figures, error) {
	var f Figures
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&f); err != nil {
		return f, fmt.Errorf("figures: %w", err)
	}
	return f, f.validate()
}

// figure is one number of [Figures], with its name in the file.
type figure struct {
	name     string
	value    *float64
	optional bool
}

func (f *Figures) all() (all []figure) {
	for field, v := range reflect.ValueOf(f).Elem().Fields() {
		if v.CanFloat() {
			name, _, optional := strings.Cut(field.Tag.Get("json"), ",")
			all = append(all, figure{name, v.Addr().Interface().(*float64), optional})
		}
	}
	return all
}

// ByName returns the address of each number, by its name in the file.
func (f *Figures) ByName() map[string]*float64 {
	named := map[string]*float64{}
	for _, v := range f.all() {
		named[v.name] = v.value
	}
	return named
}

func (f Figures) validate() error {
	var errs []error
	for _, v := range f.all() {
		switch {
		case !v.optional && !(*v.value > 0):
			errs = append(errs, fmt.Errorf("figures: %s: %v must be positive", v.name, *v.value))
		case !(*v.value >= 0):
			errs = append(errs, fmt.Errorf("figures: %s: %v must not be negative", v.name, *v.value))
		}
	}
	return errors.Join(errs...)
}
