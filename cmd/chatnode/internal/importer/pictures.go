package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/preview"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/wire/imports"
)

const (
	pictureBytesMax    = 16 << 20 // of the original
	picturesPerRequest = 25       // keeps a request below the server's limit of 8 MiB
	pictureWorkers     = 4

	// After this many downloads have failed, the others are not retried, because the host is probably unreachable.
	pictureFailuresMax = 8
	pictureAttemptsMax = 3
)

const profilePictures = "profile pictures"

var (
	missingPicture  = source.Omitted(profilePictures, "the image is not in the export")
	invalidPicture  = source.Omitted(profilePictures, "damaged, or not a JPEG, PNG, GIF or WebP image")
	oversizePicture = source.Omitted(profilePictures, "larger than 16 MiB, or too many pixels")
	failedPicture   = source.Omitted(profilePictures, "their downloads failed; run the command again to retry them")
	foreignPicture  = source.Omitted(profilePictures, "an import does not change accounts that it did not create")
	updatedPicture  = source.Changed(profilePictures, "updated from the export")
)

var pictureOutcomes = map[imports.Outcome]source.Reason{
	imports.Kept:      source.Omitted(profilePictures, "set or removed in chatnode"),
	imports.Outdated:  source.Omitted(profilePictures, "a newer export has been imported"),
	imports.Malformed: invalidPicture,
}

// asPicture turns the reason for omitting an attachment into that for a profile picture.
func asPicture(why source.Reason) source.Reason {
	if why == oversizeFile {
		return oversizePicture
	}
	why.What = profilePictures
	return why
}

// pictureImport imports the profile pictures. No problem with a picture stops the import.
type pictureImport struct {
	*run
	roster   *roster
	failures atomic.Int64 // of downloads
}

// portrait is the profile picture of one account.
type portrait struct {
	*naming
	picture imports.Picture
	omitted source.Reason
	changed bool // the account does not have this picture yet
}

func (p *portrait) failed() bool { return p.omitted != source.Reason{} }

func (r *run) importPictures(ctx context.Context, users *roster) error {
	var all []*portrait
	for _, n := range users.owners() {
		if n.Picture != nil {
			all = append(all, &portrait{naming: n})
		}
	}
	job, done := &pictureImport{run: r, roster: users}, 0
	for some := range slices.Chunk(all, picturesPerRequest) {
		r.Progress.setStage(fmt.Sprintf("adding profile pictures (%d of %d)", done, len(all)))
		if err := job.importSome(ctx, some); err != nil {
			return err
		}
		for _, p := range some {
			job.count(p)
		}
		done += len(some)
	}
	return nil
}

// importSome first asks the server which pictures it needs, so that a repeated import downloads nothing twice.
func (j *pictureImport) importSome(ctx context.Context, some []*portrait) error {
	for _, p := range some {
		p.picture.ID, p.omitted = j.identify(p)
	}
	some = slices.DeleteFunc(slices.Clone(some), (*portrait).failed)
	if err := j.post(ctx, some, true); err != nil {
		return err
	}
	some = slices.DeleteFunc(some, func(p *portrait) bool { return !p.changed })
	var loads errgroup.Group
	loads.SetLimit(pictureWorkers)
	for _, p := range some {
		loads.Go(func() error {
			p.picture.Image, p.omitted = j.load(ctx, p.Picture)
			return ctx.Err()
		})
	}
	if err := loads.Wait(); err != nil || j.DryRun {
		return err
	}
	return j.post(ctx, slices.DeleteFunc(some, (*portrait).failed), false)
}

// identify returns the ID of a picture, or the reason to omit it. Slack gives each new picture a new link.
func (j *pictureImport) identify(p *portrait) (string, source.Reason) {
	switch f := p.Picture; {
	case j.roster.older && p.known != nil:
		return "", pictureOutcomes[imports.Outdated]
	case f.URL != "":
		return hashOf(f.URL), source.Reason{}
	case f.Content == nil:
		return "", missingPicture
	default:
		data, omitted := readPicture(f)
		return chat.PictureVersion(data), omitted
	}
}

// post sends pictures to the server, or only checks them, and records the outcomes.
func (j *pictureImport) post(ctx context.Context, some []*portrait, onlyCheck bool) error {
	list := make([]imports.Account, len(some))
	for i, p := range some {
		list[i] = j.describeAccount(j.roster, p.naming)
		list[i].Picture = &p.picture
	}
	states, err := j.postAccounts(ctx, list, onlyCheck)
	for i, state := range states {
		p := some[i]
		p.changed, p.omitted = state.Changes.Picture == imports.Updated || j.Client == nil, pictureOutcomes[state.Changes.Picture]
		if isExisting(state) {
			p.omitted = foreignPicture
		}
	}
	return err
}

// load returns a picture as an avatar, or the reason to omit it. Encoding every image again removes its metadata, such as a location.
func (j *pictureImport) load(ctx context.Context, f *source.File) (avatar []byte, omitted source.Reason) {
	var data []byte
	switch {
	case f.Content != nil:
		data, omitted = readPicture(f)
	case j.Downloads == nil:
		omitted = asPicture(linkedFile)
	case j.DryRun: // assumes that the download works
	default:
		data, omitted = j.download(ctx, f)
	}
	if data == nil {
		return nil, omitted
	}
	decoded, err := preview.Decode(data)
	switch {
	case errors.Is(err, preview.ErrTooLarge):
		return nil, oversizePicture
	case err != nil:
		return nil, invalidPicture
	}
	return decoded.Avatar(), omitted
}

func (j *pictureImport) download(ctx context.Context, f *source.File) ([]byte, source.Reason) {
	limits := downloadLimits{pictureBytesMax, pictureAttemptsMax}
	if j.failures.Load() >= pictureFailuresMax {
		limits.attempts = 1
	}
	d, omitted, err := downloadWithin(ctx, j.Downloads, f, limits)
	if err != nil {
		j.failures.Add(1)
		return nil, failedPicture
	}
	if d == nil {
		return nil, asPicture(omitted)
	}
	defer d.Close()
	data, err := io.ReadAll(d)
	if err != nil {
		return nil, failedPicture
	}
	return data, omitted
}

// readPicture returns a picture that the export contains, or the reason to omit it.
func readPicture(f *source.File) ([]byte, source.Reason) {
	if f.Content.Size > pictureBytesMax {
		return nil, oversizePicture
	}
	r, err := f.Content.Open()
	if err != nil {
		return nil, asPicture(whyUnreadable(err))
	}
	defer r.Close()
	data, err := io.ReadAll(io.LimitReader(r, pictureBytesMax))
	if err != nil {
		return nil, asPicture(whyUnreadable(err))
	}
	return data, source.Reason{}
}

func (j *pictureImport) count(p *portrait) {
	if p.failed() {
		j.tally.Add(p.omitted, 1, string(p.Account))
		return
	}
	j.report.Pictures++
	if p.changed && p.known != nil {
		j.tally.Add(updatedPicture, 1, string(p.Account))
	}
}
