package backup

import (
	"bytes"
	"context"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// faultsMax limits the number of problems that Verify lists.
const faultsMax = 100

// Verified is the result of [Repository.Verify].
type Verified struct {
	Backups     int       `json:"backups"` // full backups that have a manifest
	Increments  int       `json:"increments"`
	Files       int       `json:"files"`          // previews included
	Tables      int       `json:"tables"`         // each shared table counts once
	Until       time.Time `json:"until,omitzero"` // time of the latest restore point
	Locked      bool      `json:"locked"`         // encrypted, and no secret key was given: attachments were only checked for existence
	Interrupted []string  `json:"interrupted"`    // full backups that are in progress or were interrupted
	Faults      []string  `json:"faults"`         // empty if all backups are intact

	// MissingFiles is the number of attachments that the backups of the latest restore point skipped.
	MissingFiles int64 `json:"missing_files"`

	// Unmarked lists corrupt tables that could not be marked for replacement, so the operator must delete them.
	Unmarked []string `json:"unmarked_tables,omitempty"`

	// OpenGaps is [Point.OpenGaps] of the latest restore point.
	OpenGaps []shard.GroupID `json:"open_gaps,omitempty"`
}

type verifier struct {
	*Repository
	*Catalog
	out        Verified
	referenced map[string]salt
	salts      map[string]salt // by key ID
	checked    map[string]bool // names of the tables that have been read
}

// Verify reads and checks all data that the repository's backups reference. Corruption is reported in the result, not as an error. It marks
// corrupt tables, so that the next full backup stores them again.
func (p *Repository) Verify(ctx context.Context) (Verified, error) {
	c, err := p.List(ctx)
	if err != nil {
		return Verified{}, err
	}
	v := &verifier{Repository: p, Catalog: c, referenced: map[string]salt{}, salts: map[string]salt{}, checked: map[string]bool{}}
	v.out = Verified{Increments: len(c.Increments), Locked: c.Encrypted && len(p.o.Identities) == 0, Interrupted: []string{}, Faults: []string{}}
	for _, step := range []func(context.Context) error{v.structure, v.fulls, v.increments, v.files, v.newestPoint} {
		if err := v.found(step(ctx)); err != nil {
			return Verified{}, p.explain(opRead, err)
		}
	}
	return v.out, nil
}

// found records a corruption error in the result. It returns any other error.
func (v *verifier) found(err error) error {
	if !isCorruption(err) {
		return err
	}
	if len(v.out.Faults) < faultsMax {
		v.out.Faults = append(v.out.Faults, err.Error())
	}
	return nil
}

// structure verifies the parts of a repository that belong to no single backup: the configuration file and, in a tar file, the archive
// structure.
func (v *verifier) structure(ctx context.Context) error {
	if _, text, err := v.readConfig(ctx, opRead); err != nil {
		return err
	} else if !bytes.Equal(text, v.config.encode()) {
		return corruptf("%s has been modified", configFile)
	}
	if t, is := v.objects.(*tarFile); is {
		return t.check()
	}
	return nil
}

func (v *verifier) saltOf(k *Key) (s salt, err error) {
	if k == nil || v.out.Locked {
		return nil, nil
	}
	if v.salts[k.ID] == nil {
		v.salts[k.ID], err = v.openKey(k)
	}
	return v.salts[k.ID], err
}

func (v *verifier) name(names []string, s salt) {
	for _, name := range names {
		v.referenced[name] = s
	}
}

func (v *verifier) fulls(ctx context.Context) error {
	for _, f := range v.Fulls {
		if f.Interrupted {
			v.out.Interrupted = append(v.out.Interrupted, f.Name)
			continue
		}
		v.out.Backups++
		if f.Fault != nil {
			_ = v.found(corruptf("%s: %v", fullDir+f.Name, f.Fault))
		}
		if f.Fault != nil && !f.lacksTables {
			continue
		}
		if f.Layout() == LayoutTables && !v.config.allowsTables() {
			_ = v.found(corruptf("%s has been modified", configFile))
		}
		if err := v.tables(ctx, f); err != nil {
			return err
		}
		if err := v.snapshots(ctx, f.dir(), f.Key, f.Names, f.Groups...); err != nil {
			return err
		}
	}
	return nil
}

// tables verifies the tables of a backup that no earlier backup shares.
func (v *verifier) tables(ctx context.Context, f *Full) error {
	s, err := v.saltOf(f.Key)
	if err != nil {
		return err
	}
	check := func(ctx context.Context, o object) (struct{}, error) {
		if f.lacksTables { // the next backup replaces such a table without a marker
			if found, err := v.objects.stat(ctx, o.name); err != nil || found == nil || found.size != o.size {
				return struct{}{}, err
			}
		}
		return struct{}{}, v.checkTable(ctx, o, s, f.Key != nil)
	}
	unread := slices.DeleteFunc(f.tables(), func(o object) bool { return v.checked[o.name] })
	return inOrder(ctx, filesInFlight, unread, check, func(o object, _ struct{}, err error) error {
		v.checked[o.name] = true
		v.out.Tables++
		if isCorruption(err) && !v.markDamaged(ctx, o.name) && len(v.out.Unmarked) < faultsMax {
			v.out.Unmarked = append(v.out.Unmarked, v.objects.locate(o.name))
		}
		return v.found(err)
	})
}

// snapshots verifies the Raft group snapshots in dir, and records the attachments that they reference.
func (v *verifier) snapshots(ctx context.Context, dir string, k *Key, names []Part, groups ...Group) error {
	s, err := v.saltOf(k)
	if err != nil {
		return err
	}
	for _, g := range groups {
		if err := v.found(v.group(ctx, stream{dir, g.Parts, k != nil}, g, s)); err != nil {
			return err
		}
	}
	list, err := v.readNames(ctx, dir, names)
	v.name(list, s)
	return v.found(err)
}

func (v *verifier) group(ctx context.Context, s stream, want Group, hidden salt) error {
	if v.out.Locked {
		return inOrder(ctx, partsInFlight, s.parts,
			func(ctx context.Context, part Part) ([]byte, error) { return v.check(ctx, s.stored(part)) },
			func(_ Part, _ []byte, err error) error { return err })
	}
	if want.Tables != nil {
		_, err := v.readListing(ctx, s, &want, hidden)
		return err
	}
	survey := store.NewSurvey()
	if err := v.copyStream(ctx, s, survey); err != nil && chat.CodeOf(err) != chat.Corrupt {
		return err
	}
	if got, err := survey.Result(); err != nil || got.Group != want.Group || got.Index != want.Index || got.Term != want.Term || got.Rows != want.Rows {
		return corruptf("the snapshot %s%s does not match the manifest", s.dir, groupName(want.Group))
	}
	return nil
}

func (v *verifier) increments(ctx context.Context) error {
	var reached []uint64 // last log index per group in the increments so far; nil if unknown
	return v.eachHeader(ctx, v.config, v.Increments, func(inc Increment, h *header, err error) error {
		if err != nil {
			reached = nil
			return v.found(err)
		}
		for len(reached) < len(h.Groups) {
			reached = append(reached, 0)
		}
		s, err := v.saltOf(h.Key)
		if err != nil {
			return err
		}
		v.name(h.Names, s)
		for i := range h.Groups {
			if err := v.found(v.section(ctx, inc, h, &h.Groups[i], reached[i])); err != nil {
				return err
			}
			reached[i] = max(reached[i], h.Groups[i].Last)
		}
		return nil
	})
}

// section verifies one Raft group's section of an incremental backup. It also checks that the section continues from an earlier section or
// from a full backup.
func (v *verifier) section(ctx context.Context, inc Increment, h *header, s *section, reached uint64) (err error) {
	begins := func(f *Full) bool { return int(s.Group) <= len(f.Groups) && f.Groups[s.Group-1].Index == s.After }
	switch {
	case s.Snapshot != nil:
		return v.snapshots(ctx, s.Snapshot.dir(), h.Key, s.Snapshot.Names, s.Snapshot.Group)
	case reached > 0 && s.After > reached && s.After != s.Gap && !slices.ContainsFunc(v.Fulls, begins):
		return corruptf("log entries %d to %d of Raft group %d are missing before %s", reached+1, s.After, s.Group, inc.name)
	case s.Bytes == 0:
	case v.out.Locked:
		_, err = v.check(ctx, s.at)
	default:
		_, err = v.readSegment(ctx, s)
	}
	return err
}

func (v *verifier) files(ctx context.Context) error {
	list, err := v.objects.list(ctx, filesDir)
	if err != nil {
		return err
	}
	sizes := sizesOf(list)
	v.out.Files = len(v.referenced)
	return inOrder(ctx, filesInFlight, slices.Sorted(maps.Keys(v.referenced)), func(ctx context.Context, name string) (int64, error) {
		size, ok := sizes[name]
		if !ok {
			return 0, damagef(name, "is missing")
		}
		if v.out.Locked {
			return 0, nil
		}
		r, err := v.openFile(ctx, object{name: name, size: size}, v.referenced[name])
		if err != nil {
			return 0, err
		}
		defer r.Close()
		return io.Copy(io.Discard, r)
	}, func(_ string, _ int64, err error) error { return v.found(err) })
}

// newestPoint checks that the repository has a usable restore point.
func (v *verifier) newestPoint(ctx context.Context) error {
	pt, err := v.plan(ctx, v.Catalog, time.Time{})
	if err == nil {
		err = pt.damage()
	}
	switch {
	case err == nil:
		v.out.Until, v.out.MissingFiles, v.out.OpenGaps = pt.Until, pt.Files.Missing, pt.OpenGaps
	case len(v.out.Faults) > 0 && isCorruption(err): // the corruption has already been reported
		return nil
	case chat.CodeOf(err) == chat.NotFound:
		return corruptionError(err.Error())
	}
	return err
}
