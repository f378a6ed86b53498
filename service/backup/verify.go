package backup

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Verified is the result of [Repository.Verify].
type Verified struct {
	Backups     int       `json:"backups"` // full backups that have a manifest
	Increments  int       `json:"increments"`
	Files       int       `json:"files"`          // previews included
	Tables      int       `json:"tables"`         // each shared table counts once
	Until       time.Time `json:"until,omitzero"` // time of the latest restore point
	Locked      bool      `json:"locked"`         // encrypted, and no secret key was given: only checksums were verified
	Interrupted []string  `json:"interrupted"`    // full backups that are in progress or were interrupted
	Faults      []string  `json:"faults"`         // empty if all backups are intact

	Damaged int  `json:"damaged_objects"` // missing, corrupt or archived; Faults describes the first of them
	Forked  bool `json:"forked"`          // see [Fork]

	// UncheckedFiles is the number of encrypted attachments that were checked only for existence, because they have no checksum.
	UncheckedFiles int `json:"unchecked_files,omitempty"`

	// MissingFiles is the number of attachments that the backups of the latest restore point skipped.
	MissingFiles int64 `json:"missing_files"`

	// Unmarked and UnmarkedFiles list corrupt tables and attachments that could not be marked for replacement, so the operator must delete them.
	Unmarked      []string `json:"unmarked_tables,omitempty"`
	UnmarkedFiles []string `json:"unmarked_files,omitempty"`

	// OpenGaps is [Point.OpenGaps] of the latest restore point.
	OpenGaps []shard.GroupID `json:"open_gaps,omitempty"`
}

// Verify reads and checks all data that the repository's backups reference. Corruption is reported in the result, not as an error. It marks
// corrupt objects, so that the next full backup stores them again.
func (p *Repository) Verify(ctx context.Context) (Verified, error) {
	out, err := p.verify(ctx)
	return out, p.explain(opRead, err)
}

func (p *Repository) verify(ctx context.Context) (Verified, error) {
	c, err := p.List(ctx)
	if err != nil {
		return Verified{}, err
	}
	locked := c.Encrypted && len(p.o.Identities) == 0
	v, err := p.scan(ctx, c, scanOptions{share: everything, decode: !locked})
	if err != nil {
		return Verified{}, err
	}
	v.out.Locked = locked
	if err := v.found(v.structure(ctx)); err != nil {
		return Verified{}, err
	}
	if v.changedMarkers { // the restore point depends on them
		if v.Catalog, err = p.catalog(ctx, c.config); err != nil {
			return Verified{}, err
		}
	}
	if v.forks.found, err = p.findForks(ctx, v.Catalog); err != nil {
		return Verified{}, err
	}
	v.out.Forked, v.out.Faults = len(v.forks.warnings()) > 0, append(v.out.Faults, v.forks.warnings()...)
	err = v.found(v.newestPoint(ctx))
	return v.out, err
}

// scanOptions selects what a [verifier] reads, and what it does about damage.
type scanOptions struct {
	share    share           // the objects to read, in addition to those that are marked or that a listing shows to be damaged
	suspects map[string]bool // further objects to read
	readable map[string]bool // the top-level directories in which an object has been read; may be nil

	decode   bool // also decrypt and decode the objects, instead of verifying only their checksums
	inBackup bool // repair manifests, and continue after an object that cannot be read
}

// verifier visits every object that the backups of a catalog need. It checks that all of them exist, and reads some or all.
type verifier struct {
	*Repository
	*Catalog
	scanOptions
	findings

	markers map[string]object // by the name of the marked object; an entry is removed when that object has been checked
	files   *fileIndex        // the attachments that the backups need, tagged with an index into `salts`
	salts   []salt
	keyIDs  []string // of the salts
}

// scan runs a [verifier]. Even with an error, it returns what it has found so far.
func (p *Repository) scan(ctx context.Context, c *Catalog, o scanOptions) (*verifier, error) {
	v := &verifier{Repository: p, Catalog: c, scanOptions: o, files: p.temp.newIndex()}
	defer v.files.close()
	v.out = Verified{Increments: len(c.Increments), Interrupted: []string{}, Faults: []string{}}
	v.corrupt, v.readable = map[string]bool{}, map[string]bool{}
	maps.Copy(v.readable, o.readable)
	var err error
	for _, step := range []func(context.Context) error{v.tables, v.fulls, v.increments, v.attachments, v.otherMarkers} {
		if err = step(ctx); err != nil {
			break
		}
	}
	v.recordRefused()
	if err != nil || v.out.Damaged == 0 {
		return v, err
	}
	if pruned, err := v.hasShrunk(ctx, v.Catalog); err != nil || !pruned {
		return v, err
	}
	again, err := v.rescan(ctx) // what is missing may no longer be needed
	if err != nil {
		return v, err
	}
	again.out.UncheckedFiles, again.changedMarkers, again.repaired = v.out.UncheckedFiles, true, again.repaired+v.repaired
	again.unreadable, again.unreadWhy = v.unreadable, v.unreadWhy
	return again, nil
}

// rescan finds out which damage remains, without reading the intact objects again.
func (v *verifier) rescan(ctx context.Context) (*verifier, error) {
	c, err := v.catalog(ctx, v.config)
	if err != nil {
		return nil, err
	}
	return v.scan(ctx, c, scanOptions{suspects: v.corrupt, readable: v.readable, decode: v.decode, inBackup: v.inBackup})
}

// structure verifies the parts of a repository that belong to no single backup: the configuration file and, in a tar file, the archive
// structure.
func (v *verifier) structure(ctx context.Context) error {
	if _, damage, err := v.readConfig(ctx, opRead); err != nil {
		return err
	} else if damage != nil {
		return damage
	}
	if !v.config.allowsTables() && slices.ContainsFunc(v.described(), func(f *Full) bool { return f.Layout() == LayoutTables }) {
		return damagef(configFile, "has been modified")
	}
	if t, is := v.objects.(*tarFile); is {
		return t.check()
	}
	return nil
}

// saltOf returns the index of a key's salt in the field `salts`. The salt is nil unless the verifier decrypts.
func (v *verifier) saltOf(k *Key) (int, error) {
	id := ""
	if k != nil && v.decode {
		id = k.ID
	} else {
		k = nil
	}
	if i := slices.Index(v.keyIDs, id); i >= 0 {
		return i, nil
	}
	s, err := v.openKey(k)
	v.keyIDs, v.salts = append(v.keyIDs, id), append(v.salts, s)
	return len(v.salts) - 1, err
}

// tables verifies each shared table once. It also finds the damage markers, because some of them are among the tables.
func (v *verifier) tables(ctx context.Context) error {
	list, err := v.objects.list(ctx, tablesDir)
	if err != nil {
		return err
	}
	if err := v.listMarkers(ctx, list); err != nil {
		return err
	}
	listed, seen, checks := byName(list), map[string]bool{}, v.newBatch(filesInFlight)
	for _, f := range v.described() {
		key, err := v.saltOf(f.Key)
		if err != nil {
			return err
		}
		s := v.salts[key]
		read := func(ctx context.Context, o object) error { return v.checkTable(ctx, o, s, f.Key != nil) }
		for _, want := range f.tables() {
			if seen[want.name] {
				continue
			}
			seen[want.name] = true
			if err := checks.add(ctx, objectCheck{want: want, listed: listed[want.name], read: read}); err != nil {
				return err
			}
		}
	}
	v.out.Tables = len(seen)
	return checks.flush(ctx)
}

func (v *verifier) fulls(ctx context.Context) error {
	for _, f := range v.Fulls {
		if f.Interrupted {
			v.out.Interrupted = append(v.out.Interrupted, f.Name)
			continue
		}
		v.out.Backups++
		if !f.hasManifest() {
			_ = v.found(corruptf("%s: %v", fullDir+f.Name, f.Fault))
			continue
		}
		if err := v.manifests(ctx, f); err != nil {
			return err
		}
		if err := v.snapshots(ctx, f.dir(), byName(f.objects), f.Key, f.Names, f.Groups...); err != nil {
			return err
		}
	}
	return nil
}

// manifests verifies both copies of a backup's manifest. During a backup, it replaces a damaged one.
func (v *verifier) manifests(ctx context.Context, f *Full) error {
	var intact []byte
	var failure error
	damage := map[string]error{manifestFile: damagef(f.dir()+manifestFile, "is missing"), manifestCopyFile: nil} // earlier releases store no copy
	for _, o := range f.manifests() {
		name := o.name[len(f.dir()):]
		switch _, text, err := v.readManifestFile(ctx, o); {
		case err == nil:
			intact = text
			delete(damage, name)
		case isCorruption(err):
			damage[name] = err
		default:
			failure, damage[name] = err, damagef(o.name, "cannot be read: %v", err)
		}
	}
	if failure != nil && intact == nil { // the credentials or the destination may be the cause
		return v.unread(failure)
	}
	for name, why := range damage {
		canRepair := v.inBackup && intact != nil
		if !canRepair || !v.replaceManifest(ctx, f, name, intact) {
			_ = v.found(why)
		} else if why != nil {
			v.repaired++
			v.o.Note("warning: restored a manifest from its other copy, because " + why.Error())
		}
	}
	return nil
}

// snapshots verifies the Raft group snapshots in dir, and records the attachments that they reference.
func (v *verifier) snapshots(ctx context.Context, dir string, listed map[string]object, k *Key, names []Part, groups ...Group) error {
	key, err := v.saltOf(k)
	if err != nil {
		return err
	}
	for _, g := range groups {
		s := stream{dir, g.Parts, k != nil}
		checks := v.partChecks(s, listed)
		if v.decode && slices.ContainsFunc(checks, v.isDue) {
			err = v.afterReading(ctx, checks, v.decodeSnapshot(ctx, s, &g, v.salts[key]))
		} else {
			err = v.run(ctx, partsInFlight, checks)
		}
		if err != nil {
			return err
		}
	}
	err = v.eachName(ctx, dir, names, func(name string) error { return v.need(name, key) })
	return v.afterReading(ctx, v.partChecks(stream{dir: dir, parts: names}, listed), err)
}

func (v *verifier) partChecks(s stream, listed map[string]object) (all []objectCheck) {
	for _, part := range s.parts {
		at := s.stored(part)
		all = append(all, objectCheck{want: object{name: at.name, size: at.size}, listed: listed[at.name], read: func(ctx context.Context, _ object) error {
			_, err := v.check(ctx, at)
			return err
		}})
	}
	return all
}

// afterReading records the result of reading a whole stream. That stops at the first damaged part, so the others are then read one by one.
func (v *verifier) afterReading(ctx context.Context, parts []objectCheck, result error) error {
	if result != nil && !isCorruption(result) {
		return v.unread(result)
	}
	for i := range parts {
		parts[i].suspect = result != nil
		if result == nil {
			parts[i].read = func(context.Context, object) error { return nil }
		}
	}
	before := v.out.Damaged
	if err := v.run(ctx, partsInFlight, parts); err != nil || result == nil || v.out.Damaged > before {
		return err
	}
	return v.record(ctx, parts[0].want.name, true, result) // the checksums are right, but the content is not
}

func (v *verifier) decodeSnapshot(ctx context.Context, s stream, want *Group, hidden salt) error {
	if want.Tables != nil {
		_, err := v.readListing(ctx, s, want, hidden)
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

// increments reads the header of every incremental backup, because only the next one shows that one is missing.
func (v *verifier) increments(ctx context.Context) error {
	if len(v.Increments) == 0 {
		return nil
	}
	list, err := v.objects.list(ctx, snapshotsDir)
	if err != nil {
		return err
	}
	snapshots, checks := byName(list), v.newBatch(objectsInFlight)
	var reached []uint64 // last log index per group in the increments so far; nil if unknown
	err = v.eachHeader(ctx, v.config, v.Increments, func(inc Increment, h *header, unusable error) error {
		check := objectCheck{want: object{name: inc.name, size: inc.Bytes}, listed: inc.object, suspect: unusable != nil}
		check.read = func(ctx context.Context, _ object) error {
			if unusable != nil {
				return unusable
			}
			return v.segments(ctx, h)
		}
		if err := checks.add(ctx, check); err != nil || unusable != nil {
			reached = nil
			return err
		}
		v.forks.see(inc, h)
		reached = v.continueLogs(inc, h, reached)
		return v.referencesOf(ctx, h, snapshots)
	})
	if err != nil {
		return err
	}
	return checks.flush(ctx)
}

func (v *verifier) segments(ctx context.Context, h *header) (err error) {
	if !v.decode {
		return v.checkSections(ctx, h)
	}
	for i := 0; i < len(h.Groups) && err == nil; i++ {
		if h.Groups[i].Bytes > 0 {
			_, err = v.readSegment(ctx, &h.Groups[i])
		}
	}
	return err
}

// continueLogs checks that each section of an incremental backup continues from an earlier section or from a full backup. It returns the
// log indexes that have then been reached.
func (v *verifier) continueLogs(inc Increment, h *header, reached []uint64) []uint64 {
	for len(reached) < len(h.Groups) {
		reached = append(reached, 0)
	}
	var missing error
	for i, s := range h.Groups {
		begins := func(f *Full) bool { return i < len(f.Groups) && f.Groups[i].Index == s.After }
		skips := reached[i] > 0 && s.After > reached[i] && v.needsLog(s.Group, s.After)
		isDeliberate := s.Snapshot != nil || s.After == s.Gap
		if skips && !isDeliberate && !slices.ContainsFunc(v.Fulls, begins) {
			missing = corruptf("log entries %d to %d of Raft group %d are missing before %s", reached[i]+1, s.After, s.Group, inc.name)
		}
		reached[i] = max(reached[i], s.Last)
	}
	_ = v.found(missing)
	return reached
}

// referencesOf verifies the snapshots of an incremental backup, and records its attachments.
func (v *verifier) referencesOf(ctx context.Context, h *header, snapshots map[string]object) error {
	key, err := v.saltOf(h.Key)
	if err != nil {
		return err
	}
	for _, name := range h.Names {
		if err := v.need(name, key); err != nil {
			return err
		}
	}
	for _, s := range h.Groups {
		if s.Snapshot == nil {
			continue
		}
		if err := v.snapshots(ctx, s.Snapshot.dir(), snapshots, h.Key, s.Snapshot.Names, s.Snapshot.Group); err != nil {
			return err
		}
	}
	return nil
}

// need records that a backup references an attachment.
func (v *verifier) need(name string, key int) error {
	id, ok := parseFileID(name)
	if !ok {
		return v.found(corruptf("a backup references %q, which is not the name of an attachment", name))
	}
	return v.files.put(id, fileInfo{tag: int64(key)})
}

func (v *verifier) attachments(ctx context.Context) error {
	existing := v.temp.newIndex()
	defer existing.close()
	if _, err := v.indexFiles(ctx, existing); err != nil {
		return err
	}
	if err := existing.compact(); err != nil {
		return err
	}
	checks := v.newBatch(smallObjectsInFlight)
	err := v.files.each(func(id fileID, needed fileInfo) error {
		v.out.Files++
		s := v.salts[needed.tag]
		check := objectCheck{want: object{name: id.name()}, read: func(ctx context.Context, o object) error { return v.checkFile(ctx, o, s) }}
		info, found, err := existing.get(id)
		if err != nil {
			return err
		}
		if found {
			check.listed = object{name: check.want.name, size: info.size, archived: info.tag == fileArchived}
		}
		return checks.add(ctx, check)
	})
	if err != nil {
		return err
	}
	return checks.flush(ctx)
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
