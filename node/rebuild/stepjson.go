package rebuild

import (
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/shard"
)

// stepJSON is the encoding of a [step]. Apart from Old, exactly one field is set.
//
// The keys of a journal are hashes of this encoding, so even the order of the fields must stay as it is.
type stepJSON struct {
	Old       *OldReplica            `json:",omitempty"`
	Load      bool                   `json:",omitempty"`
	Assemble  *Assembly              `json:",omitempty"`
	Copy      *int                   `json:",omitempty"`
	Patch     []Row                  `json:",omitempty"`
	Deletions *backup.Repetition     `json:"Repeat,omitempty"`
	Routed    []backup.RoutedCommand `json:"Errands,omitempty"`
	Files     *FileOptions           `json:",omitempty"`
	Adopt     []shard.NodeID         `json:",omitempty"`
	Survey    bool                   `json:",omitempty"`
	Orphans   *shard.SlotSet         `json:",omitempty"`
	Reconcile *Layout                `json:",omitempty"`
}

func (s loadStep) encode() stepJSON      { return stepJSON{Old: s.old, Load: true} }
func (surveyStep) encode() stepJSON      { return stepJSON{Survey: true} }
func (s assembleStep) encode() stepJSON  { return stepJSON{Old: s.old, Assemble: s.assembly} }
func (s orphansStep) encode() stepJSON   { return stepJSON{Orphans: s.lost} }
func (s reconcileStep) encode() stepJSON { return stepJSON{Reconcile: s.layout} }
func (s patchStep) encode() stepJSON     { return stepJSON{Patch: s.rows} }
func (s deletionsStep) encode() stepJSON { return stepJSON{Deletions: s.how} }
func (s routedStep) encode() stepJSON    { return stepJSON{Routed: s.commands} }
func (s filesStep) encode() stepJSON     { return stepJSON{Files: &s.options} }
func (s copyStep) encode() stepJSON      { return stepJSON{Copy: &s.node} }
func (s adoptStep) encode() stepJSON     { return stepJSON{Adopt: s.voters} }

// decode returns [errUnknownRequest] for a kind of step that only a newer version has.
func (j *stepJSON) decode() (step, error) {
	switch {
	case j.Load:
		return loadStep{j.Old}, nil
	case j.Survey:
		return surveyStep{}, nil
	case j.Assemble != nil:
		return assembleStep{j.Old, j.Assemble}, nil
	case j.Orphans != nil:
		return orphansStep{j.Orphans}, nil
	case j.Reconcile != nil:
		return reconcileStep{j.Reconcile}, nil
	case j.Patch != nil:
		return patchStep{j.Patch}, nil
	case j.Deletions != nil:
		return deletionsStep{j.Deletions}, nil
	case j.Routed != nil:
		return routedStep{j.Routed}, nil
	case j.Files != nil:
		return filesStep{*j.Files}, nil
	case j.Copy != nil:
		return copyStep{*j.Copy}, nil
	case j.Adopt != nil:
		return adoptStep{j.Adopt}, nil
	}
	return nil, errUnknownRequest
}

func newRunRequest(g shard.GroupID, steps []step) *RunRequest {
	r := &RunRequest{Group: g}
	for _, s := range steps {
		r.Steps = append(r.Steps, s.encode())
	}
	return r
}

func (r *RunRequest) decodeSteps() ([]step, error) {
	if len(r.Steps) == 0 {
		return nil, errUnknownRequest
	}
	var steps []step
	for i := range r.Steps {
		s, err := r.Steps[i].decode()
		if err != nil {
			return nil, err
		}
		steps = append(steps, s)
	}
	return steps, nil
}
