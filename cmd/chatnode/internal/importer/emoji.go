package importer

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/content/customemoji"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
)

var emojiWithoutImage = source.Omitted("custom emoji", "the image is not in the export")

// importEmoji adds the export's custom emoji. One whose name exists keeps its image.
func (r *run) importEmoji(ctx context.Context) error {
	var existing []string
	if r.Client != nil && len(r.export.Emoji) > 0 {
		err := retry(ctx, func() (err error) {
			existing, err = r.Client.EmojiNames(ctx)
			return err
		})
		if err != nil {
			return err
		}
	}
	for _, e := range r.export.Emoji {
		name := customemoji.Normalize(e.Name)
		if _, exists := slices.BinarySearch(existing, name); exists {
			r.report.Emoji++
			continue
		}
		if e.Image == nil {
			r.tally.Add(emojiWithoutImage, 1, e.Name)
			continue
		}
		switch err := r.addEmoji(ctx, name, e); {
		case err == nil:
			r.report.Emoji++
		case rejected(err):
			r.tally.Add(source.Omitted("custom emoji", humanize.Of(err)), 1, e.Name)
		default:
			return err
		}
	}
	return nil
}

func (r *run) addEmoji(ctx context.Context, name string, e source.Emoji) error {
	f, err := e.Image.Open()
	if err != nil {
		return err
	}
	image, err := customemoji.ReadImage(f)
	if err != nil {
		return err
	}
	if err := customemoji.Check(name, image); err != nil || r.DryRun {
		return err
	}
	return retry(ctx, func() error {
		return r.Client.Post(ctx, admin.EmojiPath, admin.EmojiRequest{Name: name, Image: image}, new(struct{}))
	})
}
