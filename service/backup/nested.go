package backup

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
)

// nestedGapMax is how many consecutive numbers may be missing before the search for nested destinations ends.
const nestedGapMax = 3

// NestedWarnings describes the destinations directly inside this one, which a restore ignores. The manual puts the backups of each restored
// cluster there, so they are usually newer. The search is only a safeguard, and skips what it cannot read.
func (p *Repository) NestedWarnings(ctx context.Context) (warnings []string) {
	check := func(name string) (found bool) {
		cluster := p.clusterBelow(ctx, name)
		if cluster != "" {
			warnings = append(warnings, fmt.Sprintf("%s is a separate destination with backups of cluster %s, which may be newer: "+
				"they are not used unless you specify that destination", p.objects.locate(name), cluster))
		}
		return cluster != ""
	}
	if d, ok := p.objects.(*directory); ok {
		entries, _ := os.ReadDir(d.root)
		for _, e := range entries {
			check(e.Name())
		}
		return warnings
	}
	// Listing a bucket would visit every attachment, so try the names that the manual suggests.
	for n, gap := 2, 0; gap < nestedGapMax; n++ {
		gap++
		if check(strconv.Itoa(n)) {
			gap = 0
		}
	}
	return warnings
}

// clusterBelow returns the cluster of the destination in a subdirectory, or "" if there is none.
func (p *Repository) clusterBelow(ctx context.Context, dir string) string {
	name := dir + "/" + configFile
	found, err := p.objects.stat(ctx, name)
	if err != nil || found == nil {
		return ""
	}
	text, err := p.get(ctx, name, 0, min(found.size, configBytesMax))
	var config repoConfig
	if err != nil || json.Unmarshal(text, &config) != nil {
		return ""
	}
	return config.Cluster
}
