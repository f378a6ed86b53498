package shard

// FindingNamesMax limits [Findings.Names].
const FindingNamesMax = 10

// SecretsStatus describes what depends on the auth secret in the Raft groups that a node leads.
type SecretsStatus struct {
	Pending    bool     `json:"pending,omitempty"`   // the signing secret has not taken over from the other accepted ones yet
	Unreadable Findings `json:"unreadable,omitzero"` // what an unknown auth secret has sealed
	Paused     Findings `json:"paused,omitzero"`     // the users' webhooks that a withdrawn auth secret has set up
}

// Findings counts items, and names the first few.
type Findings struct {
	Count int      `json:"count"`
	Names []string `json:"names"`
}

// Add counts an item.
func (f *Findings) Add(name string) { f.merge(Findings{1, []string{name}}) }

func (f *Findings) merge(other Findings) {
	f.Count += other.Count
	f.Names = append(f.Names, other.Names[:min(len(other.Names), FindingNamesMax-len(f.Names))]...)
}

// Merge adds the status of other Raft groups.
func (s *SecretsStatus) Merge(other SecretsStatus) {
	s.Pending = s.Pending || other.Pending
	s.Unreadable.merge(other.Unreadable)
	s.Paused.merge(other.Paused)
}
