//go:build e2e

package imports

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

type object = map[string]any

// team is a workspace that changes at random, and can be exported in both formats at any time.
type team struct {
	*rand.Rand
	nowUS    int64
	users    int
	channels []*channel
}

type channel struct {
	name, topic       string
	private, archived bool
	members           []int
	posts             []*post
}

type post struct {
	timeUS, editedUS int64
	user             int
	text             string
	root             *post
	reactions        []reaction
	pinned           bool
	files            int
}

type reaction struct {
	user int
	name string
}

func newTeam(seed uint64) *team {
	w := &team{Rand: rand.New(rand.NewPCG(seed, 0)), nowUS: 1_600_000_000e6, users: 4}
	for i := range 3 {
		c := &channel{name: fmt.Sprint("room", i), private: i == 1, members: []int{0, 1}}
		w.channels = append(w.channels, c)
		for range 2 {
			w.nowUS += 1e6
			c.posts = append(c.posts, &post{timeUS: w.nowUS, text: "first"})
		}
	}
	return w
}

func toggle[T comparable](list []T, v T) []T {
	if i := slices.Index(list, v); i >= 0 {
		return slices.Delete(list, i, i+1)
	}
	return append(list, v)
}

// work makes random changes. It changes no post before fromUS, because the next export would not show that, but it does reply to them.
func (w *team) work(changes int, fromUS int64) {
	for i := range changes {
		w.nowUS += []int64{1, 300, 60e6}[w.IntN(3)] // many posts share a millisecond
		c, user := w.channels[max(0, w.IntN(7)-4)], w.IntN(w.users)
		old := c.posts[w.IntN(len(c.posts))]
		switch n := w.IntN(200); {
		case n < 130 || old.timeUS < fromUS || i == changes-1:
			c.posts = append(c.posts, w.newPost(user, i, old))
		case n < 145:
			old.text, old.editedUS = fmt.Sprint(old.text, " edited ", i), w.nowUS
		case n < 180:
			old.reactions = toggle(old.reactions, reaction{user % 2, []string{"heart", "custom"}[w.IntN(2)]})
		case n < 183:
			old.pinned = !old.pinned
		case n < 185:
			if at := slices.IndexFunc(c.posts, func(p *post) bool { return p.pinned && p.timeUS >= fromUS }); at >= 0 {
				c.posts[at].pinned = false
			}
		case n < 193 && len(c.members) > 1, n < 193 && user != c.members[0]:
			c.members = toggle(c.members, user)
		case n < 194:
			w.users++
		case n < 196:
			c.topic = []string{"", "one", "two"}[w.IntN(3)]
		case n < 197:
			c.name += "x"
		case n < 198:
			c.private = true
		default:
			c.archived = !c.archived && c != w.channels[0]
		}
	}
}

// newPost repeats texts, but not within a millisecond. A Mattermost export does not say which of two identical posts was edited.
func (w *team) newPost(user, number int, old *post) *post {
	p := &post{timeUS: w.nowUS, user: user, text: fmt.Sprint("text ", number%50), files: max(0, w.IntN(100)-97)}
	if old.root == nil && w.IntN(3) == 0 {
		p.root = old
	}
	if w.IntN(500) == 0 {
		p.text = strings.Repeat("long ", 25_000) + "end"
	}
	return p
}

func encode(v any) string {
	b, _ := json.Marshal(v)
	return string(b)
}

func ts(us int64) string { return fmt.Sprintf("%d.%06d", us/1e6, us%1e6) }

func userID(n int) string { return fmt.Sprint("U", n) }

func username(n int) string { return fmt.Sprint("user", n) }

// slack exports the posts from the time fromUS.
func (w *team) slack(fromUS int64) map[string]string {
	files := map[string]string{}
	var users, channels []object
	for u := range w.users {
		users = append(users, object{"id": userID(u), "name": username(u)})
	}
	for i, c := range w.channels {
		var members []string
		for _, u := range c.members {
			members = append(members, userID(u))
		}
		var messages, pins []object
		for _, p := range c.posts {
			if p.pinned {
				pins = append(pins, object{"id": ts(p.timeUS)})
			}
			if p.timeUS >= fromUS {
				messages = append(messages, p.slack(files))
			}
		}
		files[c.name+"/2020-09-13.json"] = encode(messages)
		channels = append(channels, object{
			"id": fmt.Sprint("C", i), "name": c.name, "members": members, "is_private": c.private, "is_archived": c.archived, "pins": pins,
			"topic": object{"value": c.topic}, "creator": userID(0),
		})
	}
	files["users.json"], files["channels.json"] = encode(users), encode(channels)
	return files
}

func (p *post) slack(files map[string]string) object {
	var reactions, attached []object
	for _, r := range p.reactions {
		reactions = append(reactions, object{"name": r.name, "users": []string{userID(r.user)}, "count": 1})
	}
	for i := range p.files {
		id := fmt.Sprint("F", p.timeUS, "x", i)
		files["__uploads/"+id+"/notes.txt"], attached = id, append(attached, object{"id": id, "name": "notes.txt"})
	}
	m := object{"ts": ts(p.timeUS), "user": userID(p.user), "text": p.text, "reactions": reactions, "files": attached}
	if p.root != nil {
		m["thread_ts"] = ts(p.root.timeUS)
	}
	if p.editedUS != 0 {
		m["edited"] = object{"ts": ts(p.editedUS)}
	}
	return m
}

// mattermost exports everything, because Mattermost has no date ranges.
func (w *team) mattermost(int64) map[string]string {
	files := map[string]string{}
	var lines []string
	add := func(kind string, v any) { lines = append(lines, encode(object{"type": kind, kind: v})) }
	add("version", 1)
	add("team", object{"name": "team", "type": "O", "allow_open_invite": true})
	joined := map[int][]object{}
	for _, c := range w.channels {
		add("channel", object{
			"team": "team", "name": c.name, "header": c.topic,
			"type": map[bool]string{false: "O", true: "P"}[c.private], "deleted_at": map[bool]int{true: 1}[c.archived],
		})
		for _, u := range c.members {
			joined[u] = append(joined[u], object{"name": c.name})
		}
	}
	for u := range w.users {
		add("user", object{"username": username(u), "email": username(u) + "@example.org", "teams": []object{{"name": "team", "channels": joined[u]}}})
	}
	for _, c := range w.channels {
		replies := map[*post][]object{}
		for _, p := range c.posts {
			replies[p.root] = append(replies[p.root], p.mattermost(files))
		}
		for _, p := range c.posts {
			if p.root == nil {
				m := p.mattermost(files)
				m["team"], m["channel"], m["replies"] = "team", c.name, replies[p]
				add("post", m)
			}
		}
	}
	files["import.jsonl"] = strings.Join(lines, "\n")
	return files
}

func (p *post) mattermost(files map[string]string) object {
	var reactions, attached []object
	for _, r := range p.reactions {
		reactions = append(reactions, object{"emoji_name": r.name, "user": username(r.user)})
	}
	for i := range p.files {
		name := fmt.Sprint(p.timeUS, "/", i, "/notes.txt")
		files["data/"+name], attached = name, append(attached, object{"path": name})
	}
	return object{
		"create_at": p.timeUS / 1000, "edit_at": p.editedUS / 1000, "user": username(p.user), "message": p.text, "is_pinned": p.pinned,
		"reactions": reactions, "attachments": attached,
	}
}
