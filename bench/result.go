package bench

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// Result is one measured point, one line of a result file.
type Result struct {
	Workload string         `json:"workload"`
	System   string         `json:"system"` // chatnode, or a peer that it is compared with
	Label    string         `json:"label"`  // tells apart the points of one run
	Time     time.Time      `json:"time"`
	Seed     uint64         `json:"seed"`
	Config   map[string]any `json:"config"`
	Machine  Machine        `json:"machine"`
	Versions Versions       `json:"versions"`
	Cluster  Cluster        `json:"cluster,omitzero"`
	Command  string         `json:"command,omitempty"` // the command line, without secrets

	// These are sentences about the whole run, for the readers of its report.
	Warnings []string `json:"warnings,omitempty"` // why the run may mislead
	Notes    []string `json:"notes,omitempty"`    // what it did not measure, and what it left behind

	Seconds   float64            `json:"seconds"` // measured window
	Count     int64              `json:"count"`   // answers in it
	Rate      float64            `json:"rate"`    // per second
	Errors    map[string]int64   `json:"errors,omitempty"`
	Latency   map[string]Latency `json:"latency,omitempty"` // by name: ack, read, end_to_end, gap
	Resources Resources          `json:"resources"`
	Values    map[string]float64 `json:"values,omitempty"` // of this workload alone, with units in the names
	Series    []Sample           `json:"series,omitempty"` // over time
	Marks     []Mark             `json:"marks,omitempty"`  // faults and the like on the same time
}

// count sets the answers of the window, and their rate.
func (r *Result) count(n int64, window time.Duration) {
	r.Count, r.Seconds, r.Rate = n, window.Seconds(), float64(n)/window.Seconds()
}

// SetUsage fills in the resources of a result that has its count and duration. `local` says that the servers ran on this machine.
func (r *Result) SetUsage(u launch.Usage, local bool) {
	r.Resources = Resources{
		NodeCPUSeconds: u.CPU.Seconds(), LoadCPUSeconds: u.OwnCPU.Seconds(),
		DiskBytes: u.DiskBytes, NodeRSSBytes: u.RSS,
	}
	if r.Seconds > 0 {
		r.Resources.StolenShare = u.Stolen.Seconds() / r.Seconds / float64(runtime.NumCPU())
	}
	if others := u.AllCPU - u.CPU - u.OwnCPU; others > 0 && r.Seconds > 0 && local {
		r.Resources.OthersShare = min(1, others.Seconds()/r.Seconds/float64(runtime.NumCPU()))
	}
	if r.Count > 0 {
		n := float64(r.Count)
		r.Resources.NodeCPUPerOpUS = u.CPU.Seconds() * 1e6 / n
		r.Resources.LoadCPUPerOpUS = u.OwnCPU.Seconds() * 1e6 / n
		r.Resources.DiskBytesPerOp = float64(u.DiskBytes) / n
	}
}

// Machine says where it was measured.
type Machine struct {
	OS     string `json:"os"`
	Arch   string `json:"arch"`
	CPU    string `json:"cpu"`
	Cores  int    `json:"cores"`
	Kernel string `json:"kernel"`
	RAM    int64  `json:"ram_bytes"`
}

// Cluster describes the cluster that was measured. It is empty in the results of other systems, and of releases up to 0.8.0.
type Cluster struct {
	Kind       ClusterKind `json:"kind"`
	Nodes      int         `json:"nodes,omitempty"`       // 0 if the credentials could not read the cluster's status
	Groups     int         `json:"groups,omitempty"`      // Raft groups that store conversations; 0 likewise
	FileSystem string      `json:"file_system,omitempty"` // of a temporary cluster's data, such as ext4
}

// ClusterKind tells whether [Result.Machine] also ran the nodes.
type ClusterKind string

// The kinds of cluster.
const (
	Temporary ClusterKind = "temporary" // started by the load generator, on its own machine
	Existing  ClusterKind = "existing"  // started by someone else, on unknown hardware
)

// Versions says what was measured.
type Versions struct {
	Load   string `json:"load"`
	System string `json:"system"`
	Go     string `json:"go"`
}

// Resources is what the nodes and the load used in the window.
type Resources struct {
	NodeCPUSeconds   float64 `json:"node_cpu_seconds"` // of all nodes together
	LoadCPUSeconds   float64 `json:"load_cpu_seconds"`
	NodeCPUPerOpUS   float64 `json:"node_cpu_us_per_op"`
	LoadCPUPerOpUS   float64 `json:"load_cpu_us_per_op"`
	DiskBytes        int64   `json:"disk_bytes"` // written to the device, by anyone
	DiskBytesPerOp   float64 `json:"disk_bytes_per_op"`
	NodeRSSBytes     int64   `json:"node_rss_bytes"`                // of all nodes together, at the end
	StoredBytesPerOp float64 `json:"stored_bytes_per_op,omitempty"` // of all nodes together, for each append since the load began
	StolenShare      float64 `json:"stolen_share"`                  // of all processors, taken by the host of a virtual machine
	OthersShare      float64 `json:"others_share,omitempty"`        // of all processors, taken by other programs; known only for a temporary cluster
}

// Sample is one step of a series.
type Sample struct {
	At    float64 `json:"t"` // seconds from the start to the end of the step
	Rate  float64 `json:"rate"`
	P99MS float64 `json:"p99_ms"`
}

// Mark is something that happened.
type Mark struct {
	At   float64 `json:"t"`
	Text string  `json:"text"`
}

// ThisMachine reads what the kernel says of the machine.
func ThisMachine() Machine {
	m := Machine{OS: runtime.GOOS, Arch: runtime.GOARCH, Cores: runtime.NumCPU()}
	if b, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		m.CPU = field(string(b), "model name")
	}
	if b, err := os.ReadFile("/proc/sys/kernel/osrelease"); err == nil {
		m.Kernel = strings.TrimSpace(string(b))
	}
	if b, err := os.ReadFile("/proc/meminfo"); err == nil {
		var kb int64
		if _, err := fmt.Sscanf(field(string(b), "MemTotal"), "%d kB", &kb); err == nil {
			m.RAM = kb << 10
		}
	}
	return m
}

// fileSystem returns the type of the file system that contains dir, or "" if it is unknown.
func fileSystem(dir string) (kind string) {
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return ""
	}
	mounts, _ := os.ReadFile("/proc/self/mounts") // only Linux has it
	longest := 0
	for line := range strings.Lines(string(mounts)) {
		fields := strings.Fields(line) // the device, the mount point and the type
		if len(fields) < 3 {
			continue
		}
		if point := strings.TrimSuffix(fields[1], "/") + "/"; strings.HasPrefix(dir+"/", point) && len(point) >= longest {
			kind, longest = fields[2], len(point)
		}
	}
	return kind
}

// field gives the value of the first "name : value" line.
func field(text, name string) string {
	for line := range strings.Lines(text) {
		if k, v, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(k) == name {
			return strings.TrimSpace(v)
		}
	}
	return ""
}

// LoadVersion is the version of this program as it was built.
func LoadVersion() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	revision, dirty := "", ""
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			revision = s.Value[:min(12, len(s.Value))]
		case "vcs.modified":
			if s.Value == "true" {
				dirty = "+"
			}
		}
	}
	if revision == "" {
		return info.Main.Version
	}
	return revision + dirty
}

// Sink takes results as they come, one at a time.
type Sink interface {
	Add(Result) error
}

// SinkFunc is a function that is a [Sink].
type SinkFunc func(Result) error

// Add calls the function.
func (f SinkFunc) Add(r Result) error { return f(r) }

// Lines writes results as JSON lines.
type Lines struct{ w io.Writer }

// NewLines writes to w.
func NewLines(w io.Writer) *Lines { return &Lines{w: w} }

// Add writes one line.
func (l *Lines) Add(r Result) error {
	if err := json.NewEncoder(l.w).Encode(r); err != nil {
		return fmt.Errorf("result: %w", err)
	}
	return nil
}

// resultBytesMax bounds one line that is read back.
const resultBytesMax = 16 << 20

// ReadResults reads the lines of a result file; empty lines are passed over.
func ReadResults(r io.Reader) ([]Result, error) {
	b, err := io.ReadAll(io.LimitReader(r, 16*resultBytesMax))
	if err != nil {
		return nil, fmt.Errorf("results: %w", err)
	}
	var all []Result
	n := 0
	for line := range strings.Lines(string(b)) {
		n++
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		if !strings.HasPrefix(line, "{") {
			return nil, fmt.Errorf("line %d is not a result: %.50q. Readable output, such as that of --text, lacks the data for a report. "+
				"Run the workload with --json-out results.jsonl, with or without --text, and use that file", n, line)
		}
		var one Result
		if err := json.Unmarshal([]byte(line), &one); err != nil {
			return nil, fmt.Errorf("line %d is incomplete or damaged; delete it to use the other results: %w", n, err)
		}
		if one.Workload == "" {
			return nil, fmt.Errorf("line %d: not a workload result; the output of chaos, plan and calibrate cannot be plotted", n)
		}
		all = append(all, one)
	}
	return all, nil
}
