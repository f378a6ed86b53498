package rebuild

import (
	"context"
	"errors"
	"io"

	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

// Rehearse restores and checks one Raft group at a time, with its attachments, in the temporary directory o.DataDir. It does not repair the
// references between the groups.
func Rehearse(ctx context.Context, src Source, o Options) (all datadir.Report, files FileReport, _ error) {
	plan := &Plan{Cluster: datadir.NewRestoredID(""), From: src.Origin()}
	if err := plan.setGroups(0); err != nil {
		return all, files, err
	}
	o.fill()
	o.OpenBucket = nil // a rehearsal must not write to any bucket
	surveys, rehearsed, level := make([]Survey, plan.From.Groups), make([]rehearsal, plan.From.Groups), plan.From.Level
	for i := range surveys {
		if g := groupAt(i); plan.From.has(g) {
			if err := rehearsed[i].run(ctx, src, o, plan, g, loadStep{}); err != nil {
				return all, files, err
			}
			surveys[i], level = rehearsed[i].survey, max(level, rehearsed[i].survey.Level)
		}
	}
	claims := newClaims(&plan.From, surveys)
	all = datadir.Report{Node: o.Node, Cluster: plan.Cluster, Sound: true, Files: datadir.FileReport{Damaged: []string{}}}
	for i := range surveys {
		r, g := &rehearsed[i], groupAt(i)
		slots := slotsOf(claims.table(), g)
		if !claims.intact(&surveys[i]) {
			if err := r.run(ctx, src, o, plan, g, assembleStep{assembly: &Assembly{claims.pieces(&plan.From, &slots), level}}); err != nil {
				return all, files, err
			}
		}
		files.add(&r.files)
		all.Groups, all.Sound = append(all.Groups, r.checked.Groups...), all.Sound && r.checked.Sound
		all.Files.Sound += r.checked.Files.Sound
		all.Files.Missing += r.checked.Files.Missing
		all.Files.Damaged = append(all.Files.Damaged, r.checked.Files.Damaged...)
	}
	return all, files, nil
}

// rehearsal is the test restore of one Raft group.
type rehearsal struct {
	survey  Survey
	files   FileReport
	checked datadir.Report
}

func (r *rehearsal) run(ctx context.Context, src Source, o Options, plan *Plan, g shard.GroupID, first step) error {
	steps := []step{first, filesStep{}, adoptStep{[]shard.NodeID{o.Node}}}
	prepare := func(m Machine) error {
		alone := &Plan{From: plan.From, Nodes: []shard.Node{m.Node}, Replicas: make([][]Replica, plan.From.Groups)}
		alone.Replicas[g-1] = []Replica{{}}
		return alone.checkRoom(0, &m)
	}
	err := inNewDir(ctx, src, nil, o, prepare, func(b *builder) (*datadir.Plan, error) {
		results := make([]Result, len(steps))
		for i := range steps {
			var err error
			if results[i], err = b.run(ctx, newRunRequest(g, steps[:i+1]), io.Discard); err != nil {
				return nil, err
			}
		}
		r.survey, r.files = results[0].Survey, results[1].Files
		return &datadir.Plan{Cluster: plan.Cluster, Level: plan.From.Level}, nil
	})
	if err == nil && !r.survey.Moving { // otherwise the group is assembled and checked later
		r.checked, err = datadir.Check(ctx, o.Disk, o.DataDir, "", "")
	}
	return errors.Join(err, o.Disk.RemoveAll(o.DataDir))
}
