package backup

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

const configBytesMax = 4 << 10

// readConfig returns the repository's configuration, which is zero if the destination is empty or does not exist yet. If [configFile] is
// damaged, readConfig derives the configuration from the manifests, and returns the damage with it.
func (p *Repository) readConfig(ctx context.Context, op string) (l repoConfig, damage, err error) {
	found, others, err := p.objects.findConfig(ctx)
	if others && err == nil { // they may belong to a first backup that has just begun, and that wrote the configuration before them
		found, others, err = p.objects.findConfig(ctx)
	}
	if err != nil || found == nil && !others {
		return l, nil, p.explain(op, err)
	}
	damage = damagef(configFile, "is missing")
	if found != nil {
		l, damage = p.decodeConfig(ctx, op, found)
	}
	if damage != nil && !isCorruption(damage) {
		return repoConfig{}, nil, p.explain(op, damage)
	}
	derived, err := p.deriveConfig(ctx, l)
	switch {
	case l.valid() && derived.Format == 0: // it agrees with a manifest, or none can be read
		return l, damage, nil
	case err != nil:
		return repoConfig{}, nil, p.explain(op, err)
	case derived.Format == 0:
		return repoConfig{}, nil, p.unusable(op, found != nil, damage)
	case damage == nil:
		damage = damagef(configFile, "has been modified")
	}
	p.warnedOfConfig.Do(func() {
		p.o.Note("warning: using the manifests in place of " + configFile + ", which the next backup stores again: " + damage.Error())
	})
	return derived, damage, nil
}

// decodeConfig reads [configFile]. A file that has been edited may be both valid and damaged.
func (p *Repository) decodeConfig(ctx context.Context, op string, o *object) (l repoConfig, err error) {
	text, err := p.get(ctx, configFile, 0, min(o.size, configBytesMax))
	if err != nil {
		return l, err
	}
	switch err := json.Unmarshal(text, &l); {
	case err == nil && l.Format > Format:
		return repoConfig{}, newError(op, chat.UnsupportedVer, "the backups in %s were created by a newer version of chatnode: use that version", p)
	case err != nil || !l.valid():
		return repoConfig{}, damagef(configFile, "is corrupt")
	case !bytes.Equal(text, l.encode()):
		return l, damagef(configFile, "has been modified")
	}
	return l, nil
}

// deriveConfig returns the configuration that the manifests imply. It is zero if none of them is intact, or if one agrees with the
// configuration `stored`. That file has no checksum, so only a manifest reveals a flipped bit in its cluster ID.
func (p *Repository) deriveConfig(ctx context.Context, stored repoConfig) (repoConfig, error) {
	fulls, err := p.listFulls(ctx)
	if err != nil {
		return repoConfig{}, err
	}
	var latest *Manifest
	format := 0
	for _, f := range slices.Backward(fulls) {
		m, err := p.anyManifest(ctx, f)
		switch {
		case err != nil && !isCorruption(err):
			return repoConfig{}, err
		case m == nil:
			continue
		case m.Cluster == stored.Cluster && isEncrypted(m.Format) == stored.encrypted():
			return repoConfig{}, nil
		case latest == nil:
			latest = m
		}
		if m.Cluster == latest.Cluster {
			format = max(format, m.Format) // the format of a repository never decreases
		}
	}
	if latest == nil {
		return repoConfig{}, nil
	}
	l := repoConfig{Format: format, Cluster: latest.Cluster}
	if l.allowsTables() {
		l.Layout = latest.Layout()
	}
	return l, nil
}

// manifests returns the copies of the manifest that the listing has.
func (f *Full) manifests() (found []object) {
	for _, o := range f.objects {
		if o.name == f.dir()+manifestFile || o.name == f.dir()+manifestCopyFile {
			found = append(found, o)
		}
	}
	return found
}

// readManifestFile reads one copy of a manifest.
func (p *Repository) readManifestFile(ctx context.Context, o object) (m Manifest, text []byte, err error) {
	if text, err = p.get(ctx, o.name, 0, min(o.size, manifestBytesMax)); err == nil {
		m, err = DecodeManifest(text)
	}
	if errors.Is(err, errManifest) {
		err = damagef(o.name, "is corrupt")
	}
	return m, text, err
}

// unusable returns the error for a destination that has neither a usable configuration nor an intact manifest.
func (p *Repository) unusable(op string, hasConfig bool, damage error) error {
	switch {
	case isArchived(damage):
		return newError(op, chat.Corrupt, "cannot use %s, because %v", p, damage)
	case hasConfig:
		return newError(op, chat.Corrupt,
			"%s is corrupt: write new backups to another destination, and restore from a copy of this one", p.objects.locate(configFile))
	case op == opTake:
		return newError(op, chat.Invalid, "%s contains files that are not backups: use an empty destination, or one created by chatnode backup", p)
	}
	return newError(op, chat.Invalid, "%s contains files that are not backups: specify the destination that was passed to chatnode backup", p)
}

// requireConfig is like readConfig, but fails if the repository has no configuration. Every read operation calls it first.
func (p *Repository) requireConfig(ctx context.Context, op string) (repoConfig, error) {
	l, _, err := p.readConfig(ctx, op)
	if err == nil && l.Format == 0 {
		err = newError(op, chat.NotFound, "there is no backup in %s: specify the destination that was passed to chatnode backup", p)
	}
	return l, err
}

// configChange is what a new backup needs of the repository's configuration.
type configChange struct {
	want   repoConfig
	has    repoConfig // zero in a new repository
	damage error      // of [configFile]
}

// checkConfig returns the configuration for a new backup. It fails if the repository belongs to another cluster, or if only one of the
// repository and the new backup is encrypted.
func (p *Repository) checkConfig(ctx context.Context, m *shard.Map) (c configChange, err error) {
	encrypted := len(p.o.Recipients) > 0
	c.has, c.damage, err = p.readConfig(ctx, opTake)
	switch {
	case err != nil:
	case c.has.Format == 0:
		c.want, err = p.withLayout(repoConfig{Format: formatOf(LayoutRows, encrypted), Cluster: m.Cluster}, true, m)
	case c.has.Cluster != m.Cluster:
		err = newError(opTake, chat.WrongClust,
			"%s contains backups of cluster %s, but this is cluster %s: use a separate destination for each cluster", p, c.has.Cluster, m.Cluster)
	case c.has.encrypted() == encrypted:
		c.want, err = p.withLayout(c.has, false, m)
	case c.has.encrypted():
		err = newError(opTake, chat.Invalid, "the backups in %s are encrypted: pass the public key with --recipient", p)
	default:
		err = newError(opTake, chat.Invalid, "the backups in %s are not encrypted: use a separate destination for encrypted backups", p)
	}
	return c, err
}

// claim writes the repository's configuration for this cluster, unless it is intact and has the right layout.
func (p *Repository) claim(ctx context.Context, c configChange) error {
	if c.want == c.has && c.damage == nil {
		return nil
	}
	return p.put(ctx, configFile, c.want.encode())
}
