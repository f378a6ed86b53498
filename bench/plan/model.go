package plan

import (
	"errors"
	"fmt"
	"math"
	"time"
)

// Load is what the users do and what the nodes are.
type Load struct {
	DailyUsers      float64 // people who use the service on a day
	MessagesPerUser float64 // sent by each of them a day
	MessageBytes    float64 // of text
	MembersOnline   float64 // sockets that get each message, on average
	OnlineShare     float64 // of the daily users, connected at the peak
	DevicesPerUser  float64 // sockets of one connected user
	PeakFactor      float64 // busiest second over the average second
	CommandsPerSend float64 // log commands for each message: 1 is the message alone
	Replicas        float64
	RetentionDays   float64 // history kept on the nodes
	HeartbeatSecs   float64 // between two pings of a socket
	MarksPerSend    float64 // read position updates for each message
	UpdatesPerSend  float64 // conversation lists that each message updates on connected clients
	ListsPerUser    float64 // conversation list requests of each user a day
	PushesPerUser   float64 // push notifications to each user a day
	OpensPerUser    float64 // times that each user opens a conversation a day
	Conversations   float64 // of each user
	UncachedShare   float64 // of the commands, lists and push notifications: those that find none of their rows in memory

	ActiveConversations float64 // of each user: those that are not dormant; at most Conversations count
	WakesPerUser        float64 // dormant conversations of each user that become active on a day
	ConnectsPerUser     float64 // a day; each loads a conversation list, in addition to ListsPerUser
	SearchesPerUser     float64 // a day
	FirstListShare      float64 // of the lists and connections: those without a sync token

	AttachmentsPerMessage float64
	AttachmentBytes       float64
	PreviewBytes          float64       // of each attachment; 0 means that they have none
	AttachmentDays        float64       // files.keep; 0 means as long as the history
	OffloadedShare        float64       // of the attachments: those in the bucket of files.s3
	ObjectLatency         time.Duration // of one request to the backup destination

	DeletedShare  float64       // of the messages: those that are deleted within a day
	ErasedShare   float64       // of the users: those who are erased on a day
	ExpiringShare float64       // of the messages: those in conversations with a retention period
	EraseWithin   time.Duration // storage.erase_within
	ScrubEvery    time.Duration // storage.scrub_every
	BackupEvery   time.Duration // between full backups
	BackupCores   float64       // of the machine that runs chatnode backup

	NodeCores       float64
	NodeMemoryBytes float64
	NodeDiskBytes   float64
	UtilisationMax  float64 // of cores, memory and disk at the peak

	// These limit copies, backups and restores, which may use the share UtilisationMax of them.
	NetworkBytesPerSec float64 // of each machine
	DiskBytesPerSec    float64 // sequential reads or writes
}

// DefaultLoad is a day of a one-to-one and group chat on mid-sized nodes. It is for text only; see [UsualAttachments].
func DefaultLoad() Load {
	return Load{
		DailyUsers: 50e6, MessagesPerUser: 40, MessageBytes: 256, MembersOnline: 2, OnlineShare: 0.2,
		DevicesPerUser: 1.2, PeakFactor: 3, CommandsPerSend: 1, Replicas: 3, RetentionDays: 365, HeartbeatSecs: 10,
		MarksPerSend: 1, UpdatesPerSend: 2, ListsPerUser: 10, PushesPerUser: 100, OpensPerUser: 40, Conversations: 50, UncachedShare: 1,
		ActiveConversations: 7, WakesPerUser: 3, ConnectsPerUser: 10, SearchesPerUser: 1, FirstListShare: 0.1,
		AttachmentBytes: 500e3, PreviewBytes: 20e3, ObjectLatency: 30 * time.Millisecond,
		DeletedShare: 0.001, ErasedShare: 0.0001, EraseWithin: 24 * time.Hour, ScrubEvery: 24 * time.Hour, BackupEvery: 24 * time.Hour, BackupCores: 32,
		NodeCores: 32, NodeMemoryBytes: 128 << 30, NodeDiskBytes: 16e12, UtilisationMax: 0.6, NetworkBytesPerSec: 1.25e9, DiskBytesPerSec: 500e6,
	}
}

// Validate reports every fault at once, each under its flag.
func (l Load) Validate() error {
	var errs []error
	positive := func(key string, v float64) {
		if !(v > 0) || math.IsInf(v, 0) {
			errs = append(errs, fmt.Errorf("--%s: %v must be a positive number", key, v))
		}
	}
	positive("users", l.DailyUsers)
	positive("messages", l.MessagesPerUser)
	positive("bytes", l.MessageBytes)
	positive("fanout", l.MembersOnline)
	positive("devices", l.DevicesPerUser)
	positive("commands-per-send", l.CommandsPerSend)
	positive("retention-days", l.RetentionDays)
	positive("heartbeat", l.HeartbeatSecs)
	positive("node-cores", l.NodeCores)
	positive("node-memory", l.NodeMemoryBytes)
	positive("node-disk", l.NodeDiskBytes)
	positive("network-rate", l.NetworkBytesPerSec)
	positive("disk-rate", l.DiskBytesPerSec)
	positive("conversations", l.Conversations)
	positive("backup-cores", l.BackupCores)
	for key, v := range map[string]time.Duration{"erase-within": l.EraseWithin, "scrub-every": l.ScrubEvery, "backup-every": l.BackupEvery} {
		if v < time.Second {
			errs = append(errs, fmt.Errorf("--%s: %v must be at least 1s", key, v))
		}
	}
	for key, v := range map[string]float64{
		"uncached": l.UncachedShare, "deletions": l.DeletedShare, "erasures": l.ErasedShare, "expiring": l.ExpiringShare, "first-lists": l.FirstListShare,
		"offloaded": l.OffloadedShare,
	} {
		if !(v >= 0 && v <= 1) {
			errs = append(errs, fmt.Errorf("--%s: %v must be between 0 and 1", key, v))
		}
	}
	for key, v := range map[string]float64{
		"read-positions": l.MarksPerSend, "list-updates": l.UpdatesPerSend, "lists": l.ListsPerUser, "pushes": l.PushesPerUser, "opens": l.OpensPerUser,
		"active-conversations": l.ActiveConversations, "wakes": l.WakesPerUser, "connects": l.ConnectsPerUser, "searches": l.SearchesPerUser,
		"attachments": l.AttachmentsPerMessage, "attachment-bytes": l.AttachmentBytes, "preview-bytes": l.PreviewBytes,
		"attachment-days": l.AttachmentDays, "object-latency": l.ObjectLatency.Seconds(),
	} {
		if !(v >= 0) || math.IsInf(v, 0) {
			errs = append(errs, fmt.Errorf("--%s: %v must be 0 or a positive number", key, v))
		}
	}
	if !(l.PeakFactor >= 1) || math.IsInf(l.PeakFactor, 0) {
		errs = append(errs, fmt.Errorf("--peak: %v must be at least 1", l.PeakFactor))
	}
	if l.Replicas != math.Trunc(l.Replicas) || l.Replicas < 1 || l.Replicas > 7 {
		errs = append(errs, fmt.Errorf("--replicas: %v is not a whole number from 1 to 7", l.Replicas))
	}
	for key, v := range map[string]float64{"online": l.OnlineShare, "utilisation": l.UtilisationMax} {
		if !(v > 0 && v <= 1) {
			errs = append(errs, fmt.Errorf("--%s: %v must be positive and at most 1", key, v))
		}
	}
	return errors.Join(errs...)
}

// Row is the plan for one number of daily users.
type Row struct {
	DailyUsers     float64 `json:"daily_users"`
	SendsPerDay    float64 `json:"sends_per_day"`
	SendsPerSec    float64 `json:"sends_per_s_peak"`
	CommandsPerSec float64 `json:"commands_per_s_peak"`
	Deliveries     float64 `json:"deliveries_per_s_peak"`
	UsersOnline    float64 `json:"users_online_peak"`
	Connections    float64 `json:"connections_peak"`
	Heartbeats     float64 `json:"heartbeats_per_s"`
	Groups         float64 `json:"groups"`
	Clusters       float64 `json:"clusters"` // of store nodes and front-ends
	StoreCores     float64 `json:"store_cores"`
	FrontCores     float64 `json:"front_cores"`
	DiskPerDay     float64 `json:"disk_bytes_per_day"` // over all replicas
	DiskBytes      float64 `json:"disk_bytes"`         // of the kept history and attachments, over all replicas
	MemoryBytes    float64 `json:"memory_bytes"`       // of sockets
	Nodes          float64 `json:"nodes"`
	Bound          string  `json:"bound"`       // what asks for the most nodes
	StoreNodes     float64 `json:"store_nodes"` // where front-ends serve all clients
	Frontends      float64 `json:"frontends"`   // as large as a node, and without its disk

	ClustersBound   string  `json:"clusters_bound"`             // the limit that asks for the most: nodes, groups, front-ends, links or meta group
	ClustersOfNodes float64 `json:"clusters_without_frontends"` // where the nodes serve all clients

	MarksPerSec   float64 `json:"read_positions_per_s_peak"`
	ListsPerSec   float64 `json:"lists_per_s_peak"`
	PushesPerSec  float64 `json:"pushes_per_s_peak"`
	EntriesPerSec float64 `json:"raft_entries_per_s_peak"`
	Batch         float64 `json:"commands_per_raft_entry"`
	StoreBound    string  `json:"store_bound"`  // what asks for the most store nodes
	Extrapolated  bool    `json:"extrapolated"` // the load is larger than any that the benchmarks run

	Requests // in each cluster
	Attachments

	// What the size of a cluster costs each of its machines.
	OverheadCores float64 `json:"overhead_cores_per_node"` // links, polls and leases, on average
	OverheadBytes float64 `json:"overhead_bytes_per_node"` // links, and the follows on a leader

	// The limits of a single cluster that serves all these users.
	Exceeded         []string `json:"one_cluster_exceeds,omitempty"`
	RetentionDaysMax float64  `json:"one_cluster_retention_days_max"`       // with the given disks
	NodeDiskBytesMin float64  `json:"one_cluster_node_disk_bytes_min"`      // with the given retention
	ListCores        float64  `json:"one_cluster_list_cores_per_node"`      // for lists and push notifications, with as many nodes as possible
	ListUsersMax     float64  `json:"one_cluster_list_users_max,omitempty"` // daily users at which ListCores are all the usable cores

	Jobs              // of each cluster, where front-ends serve all clients
	Settings []string `json:"settings,omitempty"` // the changes without which those jobs miss their deadlines

	// The limits that one cluster reaches as its users and nodes grow. They do not depend on DailyUsers, and are accurate to 2%.
	FirstLimit      string  `json:"first_limit,omitempty"` // with the given settings
	FirstLimitUsers float64 `json:"first_limit_users,omitempty"`
	LastLimit       string  `json:"last_limit,omitempty"` // no setting lifts it
	LastLimitUsers  float64 `json:"last_limit_users,omitempty"`

	ceiling, lastCeiling ceiling // behind ClustersBound and LastLimit
	outgrowsDisks        bool    // one cluster cannot keep the history for as long as requested
}

const (
	secondsPerHour     = 3600
	secondsPerDay      = 86_400
	groupsMin          = 8
	groupHeadroomShare = 0.5  // of a group's measured maximum that is planned for
	groupDiskShare     = 0.25 // of a node's disk that one group may have, so that its replicas can still move
)

// The largest cluster that the benchmarks run. Plans beyond it are extrapolated.
const (
	measuredNodes       = 6
	measuredConnections = 10_000
)

// Compute gives the plan of one load.
func Compute(l Load, f Figures) (Row, error) {
	if err := errors.Join(l.Validate(), f.validate()); err != nil {
		return Row{}, err
	}
	if l.NodeMemoryBytes*l.UtilisationMax <= f.NodeBaseBytes {
		return Row{}, fmt.Errorf("--node-memory: %v is less than an idle node uses", l.NodeMemoryBytes)
	}
	r, needs := l.withFrontends(f)
	most := l.ceilings(f)
	r.Nodes, r.Bound = l.fewestNodes(func(nodes float64) float64 {
		r.ClustersOfNodes = max(r.Clusters, math.Ceil(nodes/min(most.nodes.most, most.frontends.most))) // each node is also a front-end
		t := l.traffic(r, nodes, r.ClustersOfNodes)
		jobs := l.jobs(f, l.DailyUsers/r.ClustersOfNodes, t.Nodes, t.Groups)
		c := f.Predict(t)
		return math.Ceil((c.Store+jobs.MaintenanceCores)*r.ClustersOfNodes) + math.Ceil(c.Front*r.ClustersOfNodes)
	}, needs...)
	if !(r.Nodes+r.StoreNodes < nodesMax) {
		return Row{}, fmt.Errorf("no number of nodes can serve %v users: check --users and --node-cores", l.DailyUsers)
	}
	r.Extrapolated = r.Nodes > measuredNodes || r.Connections > measuredConnections || r.CommandsPerSec > f.GroupAppendsMax
	advised := r.Jobs
	advised.PurgeHours = l.purgeHoursWithDeadline(f, r.PurgeHours)
	for _, o := range l.overloads(advised) {
		r.Settings = append(r.Settings, o.limit+": "+o.setting)
	}

	disks := min(most.nodes.most*l.UtilisationMax, groupsPerCluster*groupDiskShare*l.Replicas) // that one cluster can fill completely
	r.RetentionDaysMax, r.NodeDiskBytesMin = l.retentionDaysWithin(disks*l.NodeDiskBytes, r.DiskPerDay), r.DiskBytes/disks
	r.outgrowsDisks = r.RetentionDaysMax < math.Floor(l.RetentionDays)
	largest := Traffic{
		Nodes: most.nodes.most, Groups: groupsPerCluster, Lists: r.ListsPerSec, Pushes: r.PushesPerSec,
		Conversations: l.Conversations, Active: min(l.ActiveConversations, l.Conversations), UncachedShare: l.UncachedShare,
	}
	if r.ListCores = f.readMicros(largest) / largest.Nodes / 1e6; r.ListCores > 0 {
		r.ListUsersMax = math.Floor(r.DailyUsers * l.NodeCores * l.UtilisationMax / r.ListCores)
	}
	l.findLimits(f, &r)
	return r, nil
}

// withFrontends returns the part of a plan in which front-ends serve all clients, and what the nodes would need without them.
func (l Load) withFrontends(f Figures) (Row, []need) {
	r := l.demand(f)
	byDisk := need{"disk", r.DiskBytes / (l.NodeDiskBytes * l.UtilisationMax)}
	byMemory := need{"memory", r.MemoryBytes / (l.NodeMemoryBytes*l.UtilisationMax - f.NodeBaseBytes)}
	byConnections := need{"connections", r.Connections / l.usableConnections()}
	follows := r.Connections * (1 + min(l.ActiveConversations, l.Conversations)) * f.FollowBytes
	byFollows := need{"memory", follows / (l.usableMemory(f) * (1 - overheadShare))}
	most := l.ceilings(f)

	// Smaller groups are spread more evenly and are copied sooner, but that does not justify another cluster.
	copying := l.snapshotSeconds(f, r.SendsPerDay*l.RetentionDays*l.stateBytes(f))
	preferred := math.Ceil(max(byDisk.nodes/l.Replicas/groupDiskShare, copying/(l.EraseWithin.Seconds()/2)))
	groups := math.Ceil(max(groupsMin, r.CommandsPerSec/(f.GroupAppendsMax*groupHeadroomShare), byDisk.nodes/l.Replicas/groupDiskShare*l.UtilisationMax))
	r.StoreNodes, r.StoreBound = l.fewestNodes(func(nodes float64) float64 {
		r.Groups = max(groups, math.Ceil(nodes/l.Replicas)) // so that every node has a replica
		r.FrontCores, r.Frontends = l.frontends(f, r, min(nodes, most.nodes.most))
		r.Clusters, r.ceiling = most.split(nodes, r.Groups, r.Frontends)
		r.ClustersBound, r.Exceeded = r.ceiling.bound, most.exceeded(nodes, r.Groups, r.Frontends)
		r.FrontCores, r.Frontends = l.frontends(f, r, nodes/r.Clusters)
		r.Groups = max(r.Groups, min(preferred, r.Clusters*groupsPerCluster))
		t := l.traffic(r, nodes, r.Clusters)
		t.Frontends = r.Frontends / r.Clusters
		c := f.Predict(t)
		r.Jobs = l.jobs(f, l.DailyUsers/r.Clusters, t.Nodes, t.Groups)
		r.StoreCores, r.EntriesPerSec, r.Batch = math.Ceil((c.Store+r.MaintenanceCores)*r.Clusters), c.Entries*r.Clusters, t.proposed()/c.Entries
		r.Requests, r.OverheadCores = t.requests(), f.clusterMicros(t)/t.Nodes/1e6
		r.OverheadBytes = t.Frontends*f.FrontLinkBytes + t.Nodes*f.NodeLinkBytes + r.Connections/r.Clusters*f.FollowBytes*t.followedShare()
		return r.StoreCores
	}, byDisk, byFollows)
	return r, []need{byDisk, byMemory, byConnections}
}

// findLimits lets the number of users grow until one cluster is not enough, and records the limits in r.
func (l Load) findLimits(f Figures, r *Row) {
	for l.DailyUsers = 100; l.DailyUsers < 1e12 && r.LastLimit == ""; l.DailyUsers = math.Round(l.DailyUsers * 1.02) {
		grown, _ := l.withFrontends(f)
		exceeded := l.overloads(grown.Jobs)
		if grown.Clusters > 1 {
			r.LastLimit, r.LastLimitUsers, r.lastCeiling = grown.ClustersBound, l.DailyUsers, grown.ceiling
			exceeded = []overload{{limit: r.LastLimit}}
		}
		if r.FirstLimit == "" && len(exceeded) > 0 {
			r.FirstLimit, r.FirstLimitUsers = exceeded[0].limit, l.DailyUsers
		}
	}
}

// peak returns the highest rate per second of something that each user does the given number of times a day.
func (l Load) peak(perUser float64) float64 {
	return l.DailyUsers * perUser / secondsPerDay * l.PeakFactor
}

// demand returns the part of a plan that does not depend on the nodes.
func (l Load) demand(f Figures) Row {
	r := Row{DailyUsers: l.DailyUsers}
	r.SendsPerDay = l.DailyUsers * l.MessagesPerUser
	r.SendsPerSec, r.ListsPerSec, r.PushesPerSec = l.peak(l.MessagesPerUser), l.peak(l.ListsPerUser), l.peak(l.PushesPerUser)
	r.CommandsPerSec = r.SendsPerSec * l.CommandsPerSend
	r.MarksPerSec = r.SendsPerSec * l.MarksPerSend
	r.Deliveries = r.SendsPerSec * l.MembersOnline
	r.UsersOnline = l.DailyUsers * l.OnlineShare
	r.Connections = r.UsersOnline * l.DevicesPerUser
	r.Heartbeats = r.Connections / l.HeartbeatSecs
	history := r.SendsPerDay * (l.stateBytes(f) + l.MessageBytes*f.IndexDiskRatio) * l.Replicas
	r.Attachments = l.attachments()
	r.DiskPerDay = history + l.attachmentDiskPerDay()
	r.DiskBytes = history*l.RetentionDays + r.AttachmentDiskBytes
	r.MemoryBytes = r.Connections * f.ConnectionBytes
	return r
}

// traffic returns one cluster's share of the plan's work and of the given nodes.
func (l Load) traffic(r Row, nodes, clusters float64) Traffic {
	return Traffic{
		Nodes: nodes / clusters, Groups: max(groupsMin, r.Groups/clusters), Replicas: l.Replicas, Cores: nodes / clusters * l.NodeCores,
		Commands: r.CommandsPerSec / clusters, Marks: r.MarksPerSec / clusters, Pushes: r.PushesPerSec / clusters,
		Lists: r.ListsPerSec / clusters, ListUpdates: r.SendsPerSec * l.UpdatesPerSend / clusters, Opens: l.peak(l.OpensPerUser) / clusters,
		Deliveries: r.Deliveries / clusters, Heartbeats: r.Heartbeats / clusters, Online: r.UsersOnline / clusters,
		UncachedAppends: r.CommandsPerSec * l.UncachedShare / clusters, UncachedShare: l.UncachedShare,
		Connects: l.peak(l.ConnectsPerUser) / clusters, FirstLists: l.peak(l.ListsPerUser+l.ConnectsPerUser) * l.FirstListShare / clusters,
		Searches: l.peak(l.SearchesPerUser) / clusters, Wakes: l.peak(l.WakesPerUser) / clusters,
		Conversations: l.Conversations, Active: min(l.ActiveConversations, l.Conversations), Watching: l.OnlineShare * l.DevicesPerUser,
	}
}

// need is the number of nodes that one resource requires.
type need struct {
	resource string
	nodes    float64
}

// nodesMax ends the search for a number of nodes. It is reached if each additional node costs more CPU time than it provides.
const nodesMax = 1e12

// fewestNodes returns the number of nodes that meets all needs and has enough cores, and the resource that determines it. The required
// cores depend on the number of nodes, because more nodes have more links. The last call of cores is with the result.
func (l Load) fewestNodes(cores func(nodes float64) float64, needs ...need) (nodes float64, bound string) {
	nodes, bound = l.Replicas, "replicas"
	for _, by := range needs {
		if n := math.Ceil(by.nodes); n > nodes {
			nodes, bound = n, by.resource
		}
	}
	for nodes < nodesMax {
		n := math.Ceil(cores(nodes) / (l.NodeCores * l.UtilisationMax))
		if n <= nodes {
			break
		}
		nodes, bound = min(n, math.Ceil(nodes*1.001)), "cpu" // in small steps, because the cost drops with each additional cluster
	}
	return nodes, bound
}

// Formulas states the model, a line each.
func Formulas() []string {
	return []string{
		"sends/day     = users × messages",
		"sends/s       = sends/day ÷ 86,400 × peak",
		"commands/s    = sends/s × commands-per-send",
		"deliveries/s  = sends/s × fanout",
		"users online  = users × online",
		"connections   = users online × devices",
		"heartbeats/s  = connections ÷ heartbeat",
		"positions/s   = sends/s × read-positions; list updates/s = sends/s × list-updates",
		"lists/s       = users × lists ÷ 86,400 × peak; pushes/s = users × pushes ÷ 86,400 × peak; likewise connects, opens, searches, wakes",
		"batch(r, t)   = r × t + exp(−r × t): requests per batch at the rate r, if a batch takes the time t",
		"servers       = processes that serve clients",
		"changes/s     = 2 × wakes/s: updates of the list index, which a cluster has from 17 store nodes on",
		"proposed/s    = commands/s + 2 × pushes/s + positions/s ÷ batch(positions/s ÷ servers ÷ groups, 1 s)",
		"                + changes/s + min(changes/s, 2 × groups)",
		"commit        = commit_ms ÷ (1 − busy share of the nodes' cores)",
		"entries/s     = proposed/s ÷ min(512, batch(proposed/s ÷ groups, commit))",
		"rounds/s      = entries/s ÷ batch(entries/s × replicas ÷ store nodes, commit)",
		"writes        = (rounds/s × raft_round_cpu_us + entries/s × raft_entry_cpu_us + commands/s × append_cpu_us",
		"                + positions/s × read_position_cpu_us) × replicas ÷ 3",
		"request       = list_node_cpu_us; leaders = min(store nodes, groups)",
		"hit(k, n)     = n × (1 − (1 − 1 ÷ n)^k): the leaders or groups that have k conversations; all of them without the list index",
		"ask(k)        = (1 + hit(k, leaders)) × request + list_index_read_cpu_us + hit(k, groups) × list_group_cpu_us",
		"                + uncached × the user's conversations in those groups × uncached_row_cpu_us",
		"list          = list_cpu_us + ask(active-conversations), with up to 50 more conversations for the share first-lists",
		"connect       = list + ask(active-conversations) + (16 + hit(active-conversations, leaders)) × request; one ask less without the index",
		"reads         = lists/s × list + connects/s × connect + searches/s × ask(conversations) + list updates/s × list_update_cpu_us",
		"                + opens/s × open_cpu_us",
		"push          = pushes/s × (push_cpu_us + ask(active-conversations) − request): the index is local,",
		"                and up to 20 notifications of one node and second share their requests",
		"list index    = changes/s × (list_index_entry_cpu_us + request + replicas × (list_index_record_cpu_us + list_index_update_cpu_us)",
		"                + online × devices × (ask(1) + request))",
		"sessions      = servers ÷ 2 s × (leaders × request + groups × list_group_cpu_us): polls for revoked sessions",
		"links         = servers × store nodes × frontend_link_cpu_us + store nodes² × request",
		"meta          = store nodes × (7 × request + 6 × list_lease_cpu_us × groups ÷ 1,024): polls and leases",
		"idle          = store nodes × idle_node_cpu_us + groups × replicas × idle_replica_cpu_us + sessions + links + meta",
		"loads         = uncached × commands/s × replicas × uncached_append_cpu_us",
		"store cores   = (writes + reads + push + list index + idle + loads + users online × presence_store_cpu_us) ÷ 1e6 + maintenance",
		"front cores   = (deliveries/s × delivery_cpu_us + heartbeats/s × heartbeat_cpu_us + users online × presence_front_cpu_us) ÷ 1e6",
		"                + front-ends × store nodes × frontend_link_cpu_us ÷ 1e6",
		"attachments   = sends/day × attachments × min(attachment-days, retention-days); objects = attachments + their previews",
		"bucket        = attachments × offloaded × attachment-bytes; node files = the other objects, with 2 KiB of slack each",
		"history       = sends/day × (entry_disk_bytes + bytes × (text_disk_ratio + index_disk_ratio)) × replicas × retention-days",
		"disk          = history + node files × replicas",
		"memory        = connections × connection_bytes",
		"u             = utilisation",
		"holders       = max(memory ÷ (node-memory × u − node_base_bytes), connections ÷ (min(node-memory ÷ 48 KiB, 930,000) × u)):",
		"                processes that hold the connections",
		"nodes         = max(replicas, cores ÷ (node-cores × u), disk ÷ (node-disk × u), holders)",
		"store nodes   = max(replicas, store cores ÷ (node-cores × u), disk ÷ (node-disk × u)), where front-ends serve all clients",
		"                and enough that connections × (1 + active-conversations) × follow_bytes fit in half of their usable memory",
		"front-ends    = max(front cores ÷ (node-cores × u), holders)",
		"groups        = max(8, commands/s ÷ (group_appends_per_s_max ÷ 2), store nodes ÷ replicas, disk ÷ replicas ÷ (node-disk ÷ 4))",
		"                and up to 1,024 per cluster, until a group fills at most node-disk × u ÷ 4 and its snapshot is on time",
		"clusters      = max(groups ÷ 1,024, store nodes ÷ 2,048, front-ends ÷ 5,000); without front-ends also nodes ÷ 2,048",
		"                and enough that links, sessions and meta each take at most half of any machine's usable cores and memory,",
		"                and that 2 × store nodes × list_lease_cpu_us ÷ 1e6 ≤ u, because a meta replica renews one lease at a time",
		"state         = one cluster's history ÷ replicas, without the search index; node state = state × replicas ÷ store nodes",
		"old           = erasures × users × conversations + expiring × sends/day: deletions in the last level, for a node and half of erase-within",
		"hits(level)   = old + deletions × sends/day × min(1, a day's bytes ÷ bytes of the level above), for the same node and time",
		"purge bytes   = sum of level × (1 − exp(−hits × table ÷ level)) over the levels of the state and the index, with tables of 2 to 64 MiB",
		"purge         = purge bytes ÷ rewrite_bytes_per_core_s ÷ (node-cores ÷ 4); must fit in half of erase-within",
		"scrub         = node state ÷ scrub_bytes_per_core_s; must fit in scrub-every",
		"bandwidth     = min(network-rate, disk-rate) × u",
		"stream        = min(backup_bytes_per_core_s, 2 × backup_process_bytes_per_core_s, bandwidth)",
		"first backup  = state ÷ min(stream × min(backup-cores ÷ 2, store nodes, groups), network-rate × u)",
		"changed       = (purge bytes of the state + sum of min(level, 11 × new bytes) over its levels) ÷ node state, during backup-every",
		"full backup   = first backup × changed; must fit in backup-every. 14 backups = state × (1 + 13 × changed)",
		"install       = min(snapshot_bytes_per_core_s, 256 MiB/s, bandwidth)",
		"replacing     = node state ÷ min(install × min(node-cores, 16, a node's groups), bandwidth), in whole batches of groups",
		"phase(in,out) = state ÷ groups × max(ceil(in ÷ min(node-cores, 8)) ÷ install, max(in, out) ÷ (network-rate × u), (in + out) ÷ (disk-rate × u))",
		"loaded        = ceil(groups ÷ store nodes): the groups that the busiest node reads from the destination in a restore",
		"restore       = phase(loaded, 0) + phase(ceil(groups × (replicas − 1) ÷ store nodes), loaded × (replicas − 1)),",
		"                if the destination delivers state ÷ phase(loaded, 0)",
		"snapshot      = state ÷ groups ÷ min(install, stream); each purge interrupts it, so it must fit in half of erase-within",
		"reindexing    = a node's messages × index_cpu_us ÷ (node-cores ÷ 2)",
		"move a tenth  = state ÷ 10 ÷ min(move_bytes_per_core_s, max(node-cores, 4) × 256 KiB/s) ÷ min(groups ÷ 2, store nodes)",
		"storing(x)    = max(bytes of x ÷ (network-rate × u), objects of x × object-latency ÷ 4 ÷ the backup's streams)",
		"fetching(x)   = max(bytes of x ÷ bandwidth, files of x × 2 × commit_ms ÷ 4)",
		"attachments add storing(all) to the first backup, and all + 13 × those of backup-every to 14 backups;",
		"                storing(those of backup-every) + objects × (3 × object-latency ÷ 1,000 + backup_object_cpu_us) to a full backup;",
		"                fetching(a node's files) to replacing, a tenth of that to moving, and fetching(its copied groups) to a restore,",
		"                after max(bytes ÷ bandwidth, objects × object-latency ÷ 8 ÷ min(loaded, node-cores, 8)) for the loaded groups",
		"erasing       = erasures × sends/day × retention-days ÷ 2 messages a day, each at append_cpu_us",
		"maintenance   = the average cores of purges, scrubs, full backups, erasing and indexing new messages",
		"memberships   = users online × conversations ÷ groups; at most max(4 million, node-memory ÷ 2,560)",
	}
}
