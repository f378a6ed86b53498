//go:build e2e

package imports

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"image/png"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const location = "GPSLatitude=52,31N"

// square returns a PNG image with a white mark on a background. The tests tell pictures apart by their sizes.
func square(t *testing.T, side int, background color.Color) string {
	t.Helper()
	m := image.NewRGBA(image.Rect(0, 0, side, side))
	draw.Draw(m, m.Rect, image.NewUniform(background), image.Point{}, draw.Src)
	draw.Draw(m, m.Rect.Inset(side/3), image.White, image.Point{}, draw.Src)
	var b bytes.Buffer
	must(t, png.Encode(&b, m))
	return b.String()
}

// locatedPhoto returns a JPEG image whose metadata has a location.
func locatedPhoto(t *testing.T, width, height int) string {
	t.Helper()
	var b bytes.Buffer
	must(t, jpeg.Encode(&b, image.NewGray(image.Rect(0, 0, width, height)), nil))
	return string(slices.Concat(b.Bytes()[:2], []byte{0xff, 0xe1, 0, byte(len(location) + 2)}, []byte(location), b.Bytes()[2:]))
}

// hasPictures checks the side of each user's avatar, which is 0 if they have none.
func (c cluster) hasPictures(t *testing.T, want map[chat.UserID]int) {
	t.Helper()
	for user, side := range want {
		var profile struct{ Avatar string }
		must(t, json.Unmarshal([]byte(c.get(t, user, "/v1/profile")), &profile))
		var got image.Config
		if profile.Avatar != "" {
			data, err := c.Get(c.Nodes[0].URL()+profile.Avatar, c.AdminToken(t))
			must(t, err)
			got, _, err = image.DecodeConfig(bytes.NewReader(data))
			must(t, err)
			if bytes.Contains(data, []byte(location)) {
				t.Errorf("the picture of %s reveals a location", user)
			}
		}
		if got.Width != side || got.Height != side {
			t.Errorf("the picture of %s has %d × %d pixels, want a side of %d", user, got.Width, got.Height, side)
		}
	}
}

// imageHost stands in for the host of Slack's profile pictures.
type imageHost struct {
	*httptest.Server
	mu       sync.Mutex
	requests map[string]int // by path
	repaired bool
}

func newImageHost(t *testing.T) *imageHost {
	t.Helper()
	h, photo, other := &imageHost{requests: map[string]int{}}, locatedPhoto(t, 64, 48), square(t, 32, color.Black)
	h.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.requests[r.URL.Path]++
		switch path := r.URL.Path; {
		case path == "/limited" && h.requests[path] == 1:
			w.Header().Set("Retry-After", "1")
			w.WriteHeader(http.StatusTooManyRequests)
		case path == "/down" && !h.repaired:
			w.WriteHeader(http.StatusServiceUnavailable)
		case path == "/denied":
			http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
		case path == "/gone":
			http.NotFound(w, r)
		case path == "/huge":
			w.Header().Set("Content-Length", "20000000")
		case path == "/damaged":
			io.WriteString(w, other[:len(other)/2])
		case path == "/new":
			io.WriteString(w, other)
		default:
			io.WriteString(w, photo)
		}
	}))
	t.Cleanup(h.Close)
	return h
}

// requested returns the paths that have been requested since the last call.
func (h *imageHost) requested() (paths []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for path := range h.requests {
		paths = append(paths, path)
	}
	clear(h.requests)
	slices.Sort(paths)
	return paths
}

// profiles returns a list of Slack users. Each is "USERNAME PATH", or a username that is also the path.
func (h *imageHost) profiles(users ...string) (list []string) {
	for _, u := range users {
		f := strings.Fields(u)
		list = append(list, fmt.Sprintf(`{"id":%q,"name":%[1]q,"profile":{"is_custom_image":true,"image_512":"%s/%s?t=secret"}}`, f[0], h.URL, f[len(f)-1]))
	}
	return list
}

func slackUsers(t *testing.T, users []string) string {
	t.Helper()
	return folder(t, map[string]string{
		"users.json": "[" + strings.Join(users, ",") + "]", "channels.json": `[{"id":"C1","name":"ops"}]`,
		"__avatars/dumped/1_original.png": square(t, 20, color.Black),
	})
}

func TestSlackPictures(t *testing.T) {
	t.Parallel()
	c, host := connect(t, clustertest.Start(t, clustertest.Config{Nodes: 1, Groups: 1})), newImageHost(t)
	export := slackUsers(t, append(host.profiles("ann", "limited", "down", "denied", "gone", "huge", "damaged"),
		fmt.Sprintf(`{"id":"plain","name":"plain","profile":{"image_512":"%s/plain"}}`, host.URL),
		fmt.Sprintf(`{"id":"drawn","name":"drawn","profile":{"is_custom_image":false,"image_original":"%s/drawn"}}`, host.URL),
		fmt.Sprintf(`{"id":"dumped","name":"dumped","profile":{"image_original":"%s/1_original.png"}}`, host.URL)))
	download := []string{"import", "slack", export, "--download-files", "--download-allow=127.0.0.1"}

	contains(t, c.run(t, 0, append(download, "--dry-run")...), " 8  profile pictures\n")
	contains(t, c.run(t, 0, download[:3]...), " 1  profile pictures\n", "7  profile pictures: only linked in the export")
	contains(t, c.run(t, 0, download[:4]...), "7  profile pictures: their links point to private network addresses")
	if got := host.requested(); got != nil {
		t.Errorf("requested %v without permission", got)
	}

	out := c.run(t, 0, download...)
	contains(t, out, " 3  profile pictures\n", "to retry them (see down)", "a sign-in (see denied)", "no longer exist (see gone)",
		"too many pixels (see huge)", "WebP image (see damaged)")
	if strings.Contains(out, "secret") {
		t.Errorf("the summary contains a token:\n%s", out)
	}
	c.hasPictures(t, map[chat.UserID]int{"ann": 48, "limited": 48, "dumped": 20, "down": 0, "damaged": 0, "plain": 0, "drawn": 0})

	host.requested()
	host.mu.Lock()
	host.repaired = true
	host.mu.Unlock()
	contains(t, c.run(t, 0, download...), " 4  profile pictures\n")
	c.hasPictures(t, map[chat.UserID]int{"down": 48})
	if got, want := host.requested(), []string{"/damaged", "/denied", "/down", "/gone", "/huge"}; !slices.Equal(got, want) {
		t.Errorf("the repeated import requested %v, want %v", got, want)
	}
}

// After the first import, bob removes his picture and cas chooses her own. zoe has had an account all along.
func TestLaterPicturesYieldToTheirUsers(t *testing.T) {
	t.Parallel()
	c, host := connect(t, clustertest.Start(t, clustertest.Config{Nodes: 1, Groups: 1})), newImageHost(t)
	c.run(t, 0, "user", "add", "zoe", "--bot")
	importing := func(users ...string) string {
		t.Helper()
		export := slackUsers(t, host.profiles(users...))
		return c.run(t, 0, "import", "slack", export, "--download-files", "--download-allow=127.0.0.1", userMap(t, "zoe,zoe"))
	}
	contains(t, importing("ann", "bob", "cas", "zoe"), " 3  profile pictures\n", "did not create (see zoe)")
	must(t, c.app.Do(t.Context(), backend.Request{Method: http.MethodDelete, Path: "/v1/profile/picture", User: "bob"}, nil))
	own := map[string]string{"avatar": "https://127.0.0.1/cas.png"}
	must(t, c.app.Do(t.Context(), backend.Request{Method: http.MethodPut, Path: "/v1/profile", User: "cas", Body: own}, nil))

	importing("ann", "bob", "cas", "zoe")
	c.hasPictures(t, map[chat.UserID]int{"ann": 48, "bob": 0, "zoe": 0})
	contains(t, importing("ann new", "bob new", "cas new", "zoe"), "1  profile pictures: updated", "2  profile pictures: set or removed in chatnode")
	c.hasPictures(t, map[chat.UserID]int{"ann": 32, "bob": 0})
	contains(t, c.get(t, "cas", "/v1/profile"), own["avatar"])
}

func TestMattermostPictures(t *testing.T) {
	t.Parallel()
	c := connect(t, clustertest.Start(t, clustertest.Config{Nodes: 1, Groups: 1}))
	files := map[string]string{
		"data/users/photo/profile.png":   locatedPhoto(t, 2000, 1500),
		"data/users/logo/profile.png":    square(t, 128, color.Black),
		"data/users/initial/profile.png": square(t, 128, color.RGBA{0x1c, 0xb5, 0x69, 0xff}),
		"data/users/empty/profile.png":   "",
	}
	describe := func(user, path string) {
		files["import.jsonl"] += fmt.Sprintf(`{"type":"user","user":{"username":%q,"roles":"system_user","profile_image":%q}}`+"\n", user, path)
	}
	for _, user := range []string{"photo", "logo", "initial", "empty", "missing"} {
		describe(user, "users/"+user+"/profile.png")
	}
	describe("outside", folder(t, map[string]string{"a.png": square(t, 8, color.Black)})+"/a.png")
	for n := range 60 { // several requests
		describe(fmt.Sprint("user", n), "users/logo/profile.png")
	}
	export := folder(t, files)
	dry := c.run(t, 0, "import", "mattermost", export, "--dry-run")
	contains(t, dry, " 62  profile pictures\n", "2  profile pictures: the image is not in the export", "WebP image (see empty)")
	summary, _, _ := strings.Cut(strings.TrimPrefix(dry, "Would import:"), "(see empty)")
	contains(t, c.run(t, 0, "import", "mattermost", export), summary)
	c.hasPictures(t, map[chat.UserID]int{"photo": 512, "logo": 128, "user59": 128, "initial": 0, "empty": 0, "missing": 0, "outside": 0})
}
