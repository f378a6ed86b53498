package web

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"image"
	"image/color"
	"image/png"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
)

const manifestPath = "/manifest.webmanifest"

//go:embed manifest.webmanifest
var manifest []byte

// manifest returns the web app manifest, which names the installed app after the workspace.
func (s Site) manifest() *file {
	var workspace string
	if s.Workspace != nil {
		workspace = s.Workspace()
	}
	name, _ := json.Marshal(cmp.Or(workspace, "chatnode")) // cannot fail for a string
	return newFile(manifestPath, bytes.ReplaceAll(manifest, []byte(`"chatnode"`), name))
}

// appFiles are the icons that make the web client an installable progressive web app (PWA). Their URLs have no version, because
// browsers treat a new URL as a new icon and prompt the user. They are generated on first use.
var appFiles = map[string]func() *file{
	"/icons/192.png": icon{pixels: 192, scale: 1, corner: 9}.once(),
	"/icons/512.png": icon{pixels: 512, scale: 1, corner: 9}.once(),
	// Operating systems crop these two icons to their own shape, and show transparent areas as black.
	"/icons/maskable.png":   icon{pixels: 512, scale: 0.8}.once(),
	"/apple-touch-icon.png": icon{pixels: 180, scale: 1}.once(),
}

// fillWorkers inserts the version and the list of files to cache into the service workers. The list includes the catalogs of all
// languages, of which a worker caches only the one that its device uses.
func (p *Pages) fillWorkers() {
	workers := []string{worker, privateWorker}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(p.files)), func(name string) bool {
		return slices.Contains(workers, name) || strings.Contains(name, "console") || strings.HasPrefix(name, "js/embed/")
	})
	facts := strings.NewReplacer("{{version}}", p.version, "{{files}}", strings.Join(names, " "))
	for _, name := range workers {
		p.files[name] = newFile(name, []byte(facts.Replace(string(p.files[name].plain))))
	}
}

// icon renders static/icon.svg as a bitmap. Lengths are in the units of that file, which is 40 units wide.
type icon struct {
	pixels int
	scale  float64 // scale factor of the four tiles
	corner float64 // corner radius
}

func (i icon) once() func() *file {
	return sync.OnceValue(func() *file {
		var b bytes.Buffer
		_ = png.Encode(&b, i.draw()) // encoding a valid image to a buffer cannot fail
		return newFile("icon.png", b.Bytes())
	})
}

func (i icon) draw() image.Image {
	const half, tileCorner, tileRadius = 20, 12, 11
	unit := float64(i.pixels) / (2 * half)
	// covered returns the fraction of a pixel inside a shape, given the distance from the pixel's center to the shape's edge.
	covered := func(distance float64) float64 { return min(max(distance*unit+0.5, 0), 1) }
	img := image.NewNRGBA(image.Rect(0, 0, i.pixels, i.pixels))
	for row := range i.pixels {
		for column := range i.pixels {
			// The icon is symmetric, so only the distance from each axis matters.
			x, y := math.Abs((float64(column)+0.5)/unit-half), math.Abs((float64(row)+0.5)/unit-half)
			dx, dy := tileCorner*i.scale-x, tileCorner*i.scale-y
			white := covered(min(dx, dy, tileRadius*i.scale-math.Hypot(dx, dy)))
			opaque := 1.0
			if inner := half - i.corner; x > inner && y > inner {
				opaque = covered(i.corner - math.Hypot(x-inner, y-inner))
			}
			mix := func(cobalt float64) uint8 { return uint8(math.Round(cobalt + (0xff-cobalt)*white)) }
			img.SetNRGBA(column, row, color.NRGBA{R: mix(0x1d), G: mix(0x4f), B: mix(0xb0), A: uint8(math.Round(0xff * opaque))})
		}
	}
	return img
}
