package mattermost

import "github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"

var duplicate = source.Omitted("messages", "duplicates")

// latestVersions keeps one version of each post that several concatenated exports contain. editAt has the time of each post's last edit.
// The function modifies both slices.
func latestVersions(list []source.Message, editAt []source.Decimal) []source.Message {
	type identity struct {
		timeUS, parent int64
		author         *source.User
	}
	kept, index := list[:0], map[identity]int{}
	var root int64 // replies follow their post
	for n, m := range list {
		if m.Parent != 0 {
			m.Parent = root
		}
		id := identity{m.TimeUS, m.Parent, m.Author}
		i, seen := index[id]
		if !seen || editAt[i] == editAt[n] && kept[i].Text != m.Text {
			i, kept = len(kept), append(kept, m)
			index[id], editAt[i] = i, editAt[n]
		} else if editAt[n] >= editAt[i] {
			m.ID = kept[i].ID
			kept[i], editAt[i] = m, editAt[n]
		}
		if m.Parent == 0 {
			root = kept[i].ID
		}
	}
	return kept
}
