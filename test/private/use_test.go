package private_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

func TestUse(t *testing.T) {
	s := start(t)
	s.run(t, "all that can be done to a message", messages)
	s.run(t, "the service gets no text", canary)
	s.run(t, "order holds over new keys and broken connections", order)
	s.run(t, "a direct conversation begins from both sides", direct)
	s.run(t, "members come and go", members)
	s.run(t, "a guest takes part", guest)
	s.run(t, "user groups are mentioned", userGroups)
	s.run(t, "a device is let in by a code, and taken out", devices)
	s.run(t, "keys are renewed in a directory that two programs share", renewal)
	s.run(t, "a device keeps the keys of a year", formerKeys)
	s.run(t, "a change of members is repeated", repeatedChanges)
	s.run(t, "members export what they can read", exports)
	s.run(t, "files", files)
	s.run(t, "what cannot be done says why", refusals)
}

func (s *scene) same(what string, got, want any) {
	s.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		s.Errorf("%s: -want +got\n%s", what, diff)
	}
}

func (s *scene) is(err, want error) {
	s.Helper()
	if !errors.Is(err, want) {
		s.Fatalf("got %v, want %q", err, want)
	}
}

func (s *scene) code(err error, want chat.Code) {
	s.Helper()
	if chat.CodeOf(err) != want {
		s.Fatalf("got %v, want %s", err, want)
	}
}

func second[T any](_ T, err error) error { return err }

func messages(s *scene) {
	ann, bob := s.user("ann"), s.user("bob")
	ann.create(0, bob)
	live := must(bob.Subscribe(s.conv, 1))
	first, gone := ann.say("helo"), ann.say("oops")
	answer := must(bob.Send(s.ctx, client.Message{Conv: s.conv, Text: "*hi*", ContentType: "text/markdown", Target: first, Mentions: []chat.UserID{ann.user}}))
	must(ann.Edit(s.ctx, s.conv, first, "Hello wide world"))
	must(ann.React(s.ctx, s.conv, first, "❤"))
	must(bob.React(s.ctx, s.conv, answer.Seq, "👍"))
	must(bob.React(s.ctx, s.conv, answer.Seq, ""))
	must(ann.Rename(s.ctx, s.conv, "Plans")) // a new key, so the same emoji gets another tag
	must(bob.React(s.ctx, s.conv, first, "🦒"))
	must(bob.React(s.ctx, s.conv, first, "❤️"))
	must(ann.React(s.ctx, s.conv, answer.Seq, "🦒"))
	end := must(ann.Erase(s.ctx, s.conv, gone))

	notes, tree := map[chat.Seq]*chat.Note{first: {}, gone: {}, answer.Seq: {}}, client.NewTree(s.conv)
	for e := (chat.Entry{}); e.Seq < end.Seq; {
		if e = must(live.Next(s.ctx)); e.Opened != nil {
			s.ok(e.Opened.Err)
			if n := notes[e.Target]; n != nil {
				n.Apply(&e, bob.user)
			}
		}
		s.ok(tree.Add(&e))
	}
	s.ok(tree.Check(client.RootOf(end)))
	page := must(bob.restarted().History(s.ctx, client.Query{Conv: s.conv, Messages: true}))
	s.same("notes", len(page.Notes), 3)
	for _, n := range page.Notes {
		followed := notes[n.Seq]
		s.same("a note as it is read and as it was followed", []any{n.Text, n.Erased, n.Own, fmt.Sprint(n.Reactions)},
			[]any{followed.Text, followed.Erased, followed.Own, fmt.Sprint(followed.Reactions)})
	}
	n := notes[first]
	s.same("the first", []any{n.Text, n.Own, n.Reactions}, []any{"Hello wide world", "❤️", []chat.Reaction{{Text: "❤️", Count: 2}}})
	reply := must(ann.History(s.ctx, client.Query{Conv: s.conv, Thread: first})).Entries[1]
	s.same("the answer", []any{reply.Body.Text, reply.Body.ContentType, reply.Structure().Mentions}, []any{"*hi*", "text/markdown", []chat.UserID{ann.user}})
	var who []chat.Reactor
	for r, err := range ann.Reactors(s.ctx, s.conv, answer.Seq, "🦒") {
		s.ok(err)
		who = append(who, r)
	}
	s.same("who reacted", who, []chat.Reactor{{User: ann.user, Text: "🦒"}})

	var hits []string
	for h, err := range bob.SearchAll(s.ctx, client.SearchQuery{Conv: s.conv, Text: "-oops", Limit: 1}) {
		s.ok(err)
		hits = append(hits, fmt.Sprint(h.Title, h.Marks, h.Text))
	}
	s.same("hits", hits, []string{"Plans[]*hi*", "Plans[]Hello wide world"})
	found := must(bob.Search(s.ctx, client.SearchQuery{Conv: s.conv, Text: "WI", Prefix: true}))
	s.same("the marks of a prefix", found.Hits[0].Marks, []chat.Span{{From: 6, To: 10}})
	for text, want := range map[string]int{"worlds in:plans": 1, "world in:other": 0, "world -wide": 0, "world has:link": 0, "from:me": 1} {
		s.same(text, len(must(bob.Search(s.ctx, client.SearchQuery{Conv: s.conv, Text: text, Languages: "en"})).Hits), want)
	}
	feed := must(bob.Feed(s.ctx, client.FeedQuery{Conversations: 1, Entries: 20}))
	if !slices.ContainsFunc(feed.Pages[0].Entries, func(e chat.Entry) bool { return e.Body.Text == "*hi*" }) {
		s.Errorf("the feed has no clear text: %+v", feed.Pages)
	}
}

// canary looks for what was written in all that went to and from the node, in its log and in its files. The same words in an open
// conversation show that it would find them.
func canary(s *scene) {
	ann, bob := s.user("ann"), s.user("bob")
	for _, conv := range []chat.ConvID{s.conv, chat.ConvID("open" + s.suffix)} {
		private := chat.IsPrivate(conv)
		word := func(of string) string { return fmt.Sprintf("canary-%s-%t", of, private) }
		must(ann.Create(s.ctx, client.Conversation{Conv: conv, Members: writers(bob)}))
		data := []byte(word("bytes"))
		file := must(ann.Upload(s.ctx, client.Upload{Conv: conv, Name: word("name"), Data: bytes.NewReader(data), Size: int64(len(data))}))
		file.Alt = word("alt")
		m := client.Message{Conv: conv, Text: word("text"), ContentType: word("type"), Attachments: []chat.Attachment{file}}
		m.Mentions = client.MentionedUsers("@" + string(bob.user) + " the password is @" + word("at"))
		if private { // no node of this test fetches anything
			m.Preview = "http://127.0.0.1/" + word("text")
		}
		seq := must(ann.Send(s.ctx, m)).Seq
		if private {
			s.same("whom the service takes for mentioned", new(ann.stored(seq)).Structure().Mentions, []chat.UserID{bob.user})
		}
		must(ann.EditWithMentions(s.ctx, conv, seq, word("edit"), m.Mentions))
		emoji := map[bool]string{true: "🦩", false: "🦚"}[private]
		must(bob.React(s.ctx, conv, seq, emoji))
		for range bob.Reactors(s.ctx, conv, seq, emoji) {
		}
		bob.SaveDraft(s.ctx, client.Draft{Conv: conv, Text: word("draft")})
		must(bob.Search(s.ctx, client.SearchQuery{Conv: conv, Text: word("search")}))
		s.ok(bob.Download(s.ctx, client.Download{Conv: conv, Attachment: file, To: new(bytes.Buffer)}))
		for _, text := range []string{
			word("bytes"), word("name"), word("alt"), word("text"), word("type"), word("edit"), emoji, word("draft"), word("search"), word("at"),
		} {
			if s.said.has(text) == private {
				s.Errorf("%s has passed the node: %t", text, private)
			}
		}
		for _, text := range []string{word("bytes"), word("text"), word("edit")} {
			if found := must(filescan.FilesWith(s.dir, []byte(text))); len(found) > 0 == private {
				s.Errorf("%s is in the files %q", text, found)
			}
		}
	}
}

func order(s *scene) {
	ann, bob := s.user("ann"), s.user("bob")
	ann.create(0, bob)
	bob.say("0")
	const count = 40
	got, all := []string{}, make(chan struct{})
	must(ann.SubscribeFunc(s.conv, 1, func(entries []chat.Entry) {
		for _, e := range entries {
			if e.Type == chat.Message {
				if got = append(got, e.Body.Text); len(got) == count {
					close(all)
				}
			}
		}
	}))
	must(ann.Rename(s.ctx, s.conv, "Bob's key is stale"))
	answers := 0
	bob.lie(lies{reply: func(r *wire.Reply) {
		if r.Type != wire.Ack && r.Type != wire.Error {
			return
		}
		if answers++; answers%17 == 1 && answers < 100 {
			bob.down.Close()
		}
	}})
	var renaming sync.WaitGroup
	defer renaming.Wait()
	renaming.Go(func() {
		for i := range 3 {
			must(ann.Rename(s.ctx, s.conv, fmt.Sprint("again ", i)))
		}
	})
	want := []string{"0"}
	for i := 1; i < count; i++ {
		want = append(want, fmt.Sprint(i))
		s.ok(bob.SendAsync(s.ctx, client.Message{Conv: s.conv, Text: want[i]}, nil))
	}
	select {
	case <-all:
		s.same("messages", got, want)
	case <-s.ctx.Done():
		s.Fatal("not all messages came")
	}
	m := client.Message{Conv: s.conv, Text: "once", ID: client.NewID()}
	if first, again := must(bob.Send(s.ctx, m)), must(bob.restarted().Send(s.ctx, m)); !again.Dup || again.Seq != first.Seq {
		s.Errorf("the same id in another program gave %+v, then %+v", first, again)
	}
}

func direct(s *scene) {
	ann, bob := s.user("ann"), s.user("bob")
	s.conv = chat.PrivateDirectID(ann.user, bob.user)
	var both sync.WaitGroup
	for _, d := range []*device{ann, bob} {
		both.Go(func() { must(d.Send(s.ctx, client.Message{Conv: s.conv, Text: "hi"})) })
	}
	both.Wait()
	ann.reads("hi", "hi")
	bob.reads("hi", "hi")
	s.conv = chat.PrivateDirectID(ann.user, ann.user)
	ann.say("milk")
	ann.reads("milk")
}

func members(s *scene) {
	ann, bob, cy := s.user("ann"), s.user("bob"), s.user("cy")
	n := client.Conversation{Conv: s.conv, ID: client.NewID(), Policy: chat.AllHistory, Members: writers(bob)}
	must(ann.Create(s.ctx, n))
	s.same("the same creation again is a repeat", must(ann.Create(s.ctx, n)).Dup, true)
	s.code(second(cy.Create(s.ctx, client.Conversation{Conv: s.conv})), chat.Exists)
	own := bob.say("1")
	s.code(second(bob.ChangeMembers(s.ctx, s.conv, writers(cy)...)), chat.Forbidden)
	must(ann.ChangeMembers(s.ctx, s.conv, writers(cy)...))
	must(ann.ChangeMembers(s.ctx, s.conv, chat.Change{User: bob.user}))
	cy.say("2")
	cy.reads("1", "2")
	bob.reads()
	s.code(second(bob.Send(s.ctx, client.Message{Conv: s.conv, Text: "still here"})), chat.Forbidden)
	must(bob.Erase(s.ctx, s.conv, own))
	must(ann.TransferOwnership(s.ctx, s.conv, cy.user))
	must(ann.Leave(s.ctx, s.conv))
	cy.say("3")
	s.same("members", cy.privacy().Members, []chat.Change{{User: cy.user, Role: chat.Owner}})

	s.conv += "-from-join"
	ann.create(chat.FromJoin, bob)
	bob.say("1")
	must(bob.Leave(s.ctx, s.conv))
	ann.say("2")
	must(ann.ChangeMembers(s.ctx, s.conv, writers(bob, cy)...))
	cy.say("3")
	bob.restarted().reads("1", "3")
	cy.reads("3")
}

// pair lets a new device ask, and types on the old one what the code becomes.
func pair(old, young *device, typed func(string) string) (oldErr, youngErr error) {
	codes, done := make(chan string, 1), make(chan error, 1)
	go func() { done <- young.Devices().AskToBeLetIn(old.s.ctx, func(code string) { codes <- code }) }()
	guest := must(old.Devices().Await(old.s.ctx))
	_, oldErr = guest.LetIn(old.s.ctx, typed(<-codes))
	return oldErr, <-done
}

func devices(s *scene) {
	ann, bob := s.user("ann"), s.user("bob")
	ann.create(0, bob)
	bob.say("before")
	phone := ann.stranger()
	s.is(phone.last().Opened.Err, client.ErrLocked)
	s.is(second(phone.Send(s.ctx, client.Message{Conv: s.conv, Text: "hi"})), client.ErrLocked)
	s.ok(errors.Join(pair(ann, phone, strings.ToLower)))
	phone.say("from the phone")
	for _, d := range []*device{ann, phone, bob} {
		d.reads("before", "from the phone")
	}
	list := phone.status().Devices
	s.same("the second device", []any{len(list), list[1].Name, list[1].By}, []any{2, "device of " + string(ann.user), ann.status().Own})
	s.same("ann's code at bob", must(bob.Devices().CodeOf(s.ctx, ann.user)), must(ann.Devices().CodeOf(s.ctx, ann.user)))

	s.code(phone.Devices().Remove(s.ctx, []sealed.DeviceID{list[1].ID}, nil), chat.Invalid)
	var progress []int
	s.ok(ann.Devices().Remove(s.ctx, []sealed.DeviceID{list[1].ID}, func(done, all int) { progress = append(progress, done, all) }))
	s.same("progress", progress, []int{1, 1})
	bob.say("after")
	ann.reads("before", "from the phone", "after")
	phone.reads("before", "from the phone", "?")
	s.is(second(phone.Send(s.ctx, client.Message{Conv: s.conv, Text: "hi"})), client.ErrLocked)
	ann.another().reads("before", "from the phone", "after")
}

func renewal(s *scene) {
	dir := filepath.Join(s.TempDir(), "keys")
	ann, bob := s.dial(chat.UserID("ann"+s.suffix), client.KeyDir(dir)), s.user("bob")
	ann.create(0, bob)
	ann.say("old")
	was := ann.status().Own
	later := ann.restarted()
	later.lie(aged(ann.user, 2))
	later.say("new")
	ann.say("from the program that ran meanwhile")
	bob.reads("old", "new", "from the program that ran meanwhile")
	names := must(filepath.Glob(filepath.Join(dir, "device-*")))
	if now := ann.status(); now.Own == was || !now.Ready || len(now.Devices) != 1 || len(names) != 2 {
		s.Fatalf("after a month the device %v has become %+v, with the files %q", was, now, names)
	}
	if mode := must(os.Stat(names[0])).Mode(); runtime.GOOS != "windows" && mode.Perm() != 0o600 {
		s.Errorf("the keys have the mode %v", mode)
	}
	saved := "\ufeff" + strings.ReplaceAll(string(must(os.ReadFile(names[0]))), "\n", "\r\n")
	s.ok(os.WriteFile(names[0], []byte(saved), 0o600))
	ann.restarted().reads("old", "new", "from the program that ran meanwhile")
	s.ok(os.WriteFile(names[0], []byte(saved[:40]), 0o600))
	s.code(second(ann.restarted().page()), chat.Invalid)
}

func files(s *scene) {
	ann, bob := s.user("ann"), s.user("bob")
	ann.create(0, bob)
	data := append([]byte("\x89PNG\r\n\x1a\n"), bytes.Repeat([]byte("picture"), 20_000)...)
	u := client.Upload{Conv: s.conv, ID: client.NewID(), Name: "cat.png", Data: bytes.NewReader(data), Size: int64(len(data))}
	must(ann.Upload(s.ctx, u))
	u.Preview = []byte("small")
	file := must(ann.restarted().Upload(s.ctx, u)) // goes on where the first has ended
	empty := must(ann.Upload(s.ctx, client.Upload{Conv: s.conv, Name: "empty", Data: bytes.NewReader(nil)}))
	must(ann.Send(s.ctx, client.Message{Conv: s.conv, Attachments: []chat.Attachment{file, empty}}))

	e := bob.last()
	got := e.Structure().Attachments
	s.same("attachments", got, []chat.Attachment{file, empty})
	s.same("name, type and size", []any{got[0].Name, got[0].Type, got[0].Size}, []any{"cat.png", "image/png", uint64(len(data))})
	s.same("preview", must(bob.FilePreview(s.ctx, s.conv, got[0])), u.Preview)
	rest := new(bytes.Buffer)
	s.ok(bob.Download(s.ctx, client.Download{Conv: s.conv, Attachment: got[1], To: rest}))
	s.ok(bob.Download(s.ctx, client.Download{Conv: s.conv, Attachment: got[0], To: rest, Have: bytes.NewReader(data[:70_000])}))
	s.same("the rest", bytes.Equal(rest.Bytes(), data[70_000:]), true)
	s.code(bob.Download(s.ctx, client.Download{Conv: s.conv, Attachment: got[0], To: rest, Have: strings.NewReader("other")}), chat.Corrupt)
	bob.lie(lies{body: func(_ string, body []byte) { body[len(body)/2] ^= 1 }})
	s.code(bob.Download(s.ctx, client.Download{Conv: s.conv, Attachment: got[0], To: rest}), chat.Corrupt)
}

func refusals(s *scene) {
	ann := s.user("ann")
	nobody := chat.UserID("nobody" + s.suffix)
	send := func(d *device, m client.Message) error { return second(d.Send(s.ctx, m)) }
	s.is(send(ann, client.Message{Conv: chat.PrivateDirectID(ann.user, nobody), Text: "hi"}), client.ErrNoKeys)
	s.code(send(ann, client.Message{Conv: s.conv, Text: "hi"}), chat.NotFound)
	ann.create(0)
	s.is(second(ann.ChangeMembers(s.ctx, s.conv, chat.Change{User: nobody, Role: chat.Writer})), client.ErrNoKeys)
	s.code(send(s.dial(ann.user, nil), client.Message{Conv: s.conv, Text: "hi"}), chat.Forbidden)
	s.code(send(ann, client.Message{Conv: s.conv, Text: strings.Repeat("🌍", 80_000)}), chat.TooLarge)
	s.code(send(ann, client.Message{Conv: s.conv, Attachments: []chat.Attachment{{Name: "a", URL: "https://example.org/a"}}}), chat.Invalid)
	seq := ann.say(strings.Repeat("界", 98_000))
	s.code(second(ann.Save(s.ctx, s.conv, seq)), chat.Forbidden)
	s.code(second(ann.React(s.ctx, s.conv, seq, "word")), chat.Invalid)
	s.code(second(ann.Edit(s.ctx, s.conv, seq, "")), chat.Invalid)
	s.is(ann.stranger().Devices().Recover(s.ctx, "ABCD"), client.ErrWrongCode)

	bob := s.user("bob")
	must(ann.ChangeMembers(s.ctx, s.conv, writers(bob)...))
	must(bob.Leave(s.ctx, s.conv))
	ann.lie(lies{request: func(req wire.Request) *wire.Reply {
		if req.Type() != wire.Key {
			return nil
		}
		return &wire.Reply{Type: wire.Error, Code: chat.RateLimited, RetryAfterMS: 3600_000}
	}})
	s.code(send(ann, client.Message{Conv: s.conv, Text: "hi"}), chat.RateLimited)
}
