package rebuild

import (
	"context"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
)

// Restore runs [Build] with a backup as its source. If the argument `later` is not nil, Restore also reapplies the
// deletions that were made after the restore point.
func Restore(ctx context.Context, p *backup.Point, later *backup.Deletions, o Options) (Report, error) {
	src, err := FromBackup(p)
	if err != nil {
		return Report{}, err
	}
	return build(ctx, src, later, o)
}

// FromBackup returns a [Source] for a backup, or an error if this version cannot restore it.
func FromBackup(p *backup.Point) (Source, error) {
	b := p.Base
	m, err := shard.Decode(b.Map)
	if err != nil {
		return nil, chat.Plain(op, chat.Corrupt, "the placement map in the backup "+b.Path+" cannot be read: restore a different backup", err)
	}
	if len(m.Groups) != len(b.Groups)+1 {
		return nil, chat.Plain(op, chat.UnsupportedVer, "the backup "+b.Path+" distributes conversations over Raft groups in a way that "+
			"this version does not support: restore it with the version that created it", nil)
	}
	return backupSource{p, m}, nil
}

// pointOf returns the backup that a source reads, or nil.
func pointOf(src Source) *backup.Point {
	switch s := src.(type) {
	case backupSource:
		return s.Point
	case *OldCluster:
		return pointOf(s.options.Backup)
	}
	return nil
}

type backupSource struct {
	*backup.Point
	m *shard.Map
}

// Origin implements [Source].
func (s backupSource) Origin() Origin {
	o := Origin{
		Name: s.Base.Name, Cluster: s.Base.Cluster, Level: fsm.Level(s.Level), Groups: s.Groups(), Until: s.Until,
		Bytes: s.Bytes, DiskBytes: s.DiskBytes, FileBytes: uint64(s.Files.Bytes),
	}
	o.follow(s.m)
	for g := shard.GroupID(1); int(g) <= o.Groups; g++ {
		if !s.Has(g) {
			o.Lost = append(o.Lost, g)
		} else if s.KnownToBeDamaged(g) {
			o.Damaged = append(o.Damaged, g)
		}
	}
	return o
}

// Tail implements [Source].
func (s backupSource) Tail(ctx context.Context, g shard.GroupID, after uint64, apply func(Entry) error) error {
	return s.Point.Tail(ctx, g, after, func(e tail.Entry) error { return apply(Entry(e)) })
}
