// The cases of screen_test.go. Ann looks at the page while others act through the API. Each waits until the page is true.
(() => {
  const { person } = globalThis;
  const { until } = person;
  const all = (selector) => [...document.querySelectorAll(selector)];
  const row = (conv) => `.conv[href="/c/${conv}"]`;
  const equal = (got, want) => {
    if (got !== want) throw new Error(`got ${got}, want ${want}`);
  };
  const go = (address) => {
    history.pushState(null, "", address);
    dispatchEvent(new PopStateEvent("popstate"));
  };

  let tokens;
  async function api(user, method, path, body) {
    const headers = { Authorization: `Bearer ${tokens[user]}`, "Idempotency-Key": crypto.randomUUID() };
    const answer = await fetch(`/v1${path}`, { method, headers, body: JSON.stringify(body) });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${text}`);
    return text && JSON.parse(text);
  }
  const say = async (conv, text, more) => (await api("bob", "POST", `/conversations/${conv}/messages`, { text, ...more })).seq;
  const erase = (conv, seq) => api("bob", "DELETE", `/conversations/${conv}/messages/${seq}`);
  const giveRole = (conv, role) => api("bob", "POST", `/conversations/${conv}/members`, { changes: [{ user: "ann", role }] });
  const times = (n, run) => Promise.all(Array.from({ length: n }, (_, i) => run(i)));
  async function group(conv) {
    await api("bob", "POST", "/conversations", { conv, kind: "group", title: conv, members: [{ user: "ann", role: "writer" }] });
    return say(conv, `first of ${conv}`);
  }
  async function enter(conv) {
    const first = await group(conv);
    await person.says(`${row(conv)} .badge`, "1");
    go(`/c/${conv}`);
    await person.gone(`${row(conv)} .badge`);
    return first;
  }
  const counted = (n) => until(() => Number(document.title.match(/^\((\d+)\)/)?.[1] ?? 0) === n);

  // Runs with the device's clock ahead.
  async function later(ms, run) {
    const { now } = Date;
    Date.now = () => now() + ms;
    await run().finally(() => (Date.now = now));
  }

  // As Chrome does it: each text node gives way to an element.
  function translate() {
    for (const element of all(".app *:not(font, textarea)")) {
      for (const node of [...element.childNodes].filter((child) => child.nodeType === Node.TEXT_NODE))
        node.replaceWith(Object.assign(document.createElement("font"), { textContent: node.data }));
    }
  }

  const cases = {
    async "the title counts after a mute, and not after leaving"() {
      await group("muted");
      await counted(1);
      await api("ann", "PATCH", "/feed/muted", { muted_until: Date.now() + 3_600_000 });
      await counted(0);
      await api("ann", "PATCH", "/feed/muted", { muted_until: Date.now() + 1000 });
      await counted(1);
      await person.gone("[aria-label=Muted]");
      await giveRole("muted", "none");
      await counted(0);
    },
    async "ticks move in the list"() {
      await group("ticks");
      const { seq } = await api("ann", "POST", "/conversations/ticks/messages", { text: "mine" });
      await person.says(`${row("ticks")} .ticks.sent`);
      await api("bob", "POST", "/marks", { marks: [{ conv: "ticks", read: seq }] });
      await person.says(`${row("ticks")} .ticks.read`);
    },
    async "what is marked unread is among the unread"() {
      await person.hold('"type":"mark'); // the read mark is still on its way
      await enter("marked");
      await person.choose("first of marked", "Mark as unread");
      await api("ann", "GET", "/profile"); // time for a request that does not wait for it
      await person.answer();
      await person.says(".talk.none");
      equal((await api("ann", "GET", "/feed")).rows.find(({ conv }) => conv === "marked").marked_unread, true);
      await person.press(".views a", "Unread");
      await person.says(".unread-groups", "marked");
      await person.says(`${row("marked")} .badge`);
    },
    async "reactions and deletions neither lift nor count"() {
      const first = await group("below");
      const second = await say("below", "second");
      await group("above");
      await person.says(`${row("below")} .badge`, "2");
      await api("bob", "PUT", `/conversations/below/messages/${first}/reaction`, { text: "👍" });
      await erase("below", second);
      await person.says(`${row("below")} .badge`, "1");
      await person.says(`li:first-child > ${row("above")}`);
    },
    async "the newest message reads all"() {
      await group("many");
      await times(50, (i) => say("many", `number ${i}`));
      await person.says(`${row("many")} .badge`, "51");
      go("/c/many");
      await person.says(".log .unread", "51 new");
      await until(() => parseInt(driver.visibleText(all(`${row("many")} .badge`)[0])) < 51); // she has seen where the new messages begin
      await person.newest();
      await person.gone(`${row("many")} .badge`);
    },
    async "a short conversation follows what comes"() {
      await enter("short");
      await times(40, (i) => say("short", `number ${i}`));
      const last = await say("short", "last");
      await person.says(`.msg[data-seq="${last}"]`);
      await until(() => all(".log").every((log) => log.scrollHeight - log.scrollTop - log.clientHeight < 1));
    },
    async "an empty conversation says so, and comes to life"() {
      go("/c/d~ann~bob");
      await person.says(".stage .void", "No messages yet");
      const [stage, text] = all(".stage, .stage .void").map((element) => element.getBoundingClientRect());
      equal(text.top >= stage.top && text.bottom <= stage.bottom, true);
      await say("d~ann~bob", "hello", { to: "ann" });
      await person.says("[data-history='verified']");
      await person.gone(".stage .void");
    },
    async "who is let in again can write again"() {
      await enter("back");
      await giveRole("back", "none");
      await person.says(".closed", "no longer");
      await giveRole("back", "writer");
      await person.write("here again");
      await person.sees(1, "here again");
    },
    async "deleted messages do not count"() {
      const target = await enter("thread");
      const [one] = await times(2, () => say("thread", "answer", { target }));
      await person.says(".replies", "2 replies");
      await erase("thread", one);
      await person.says(".replies", "1 reply");
    },
    async "the same text is read out again, and a new name shows"() {
      await enter("names");
      const spoken = () => all("[aria-live=polite]")[0].firstChild;
      await say("names", "ok");
      await person.hears("ok");
      const first = spoken();
      await say("names", "ok");
      await until(() => spoken() !== first);
      await api("bob", "PUT", "/profile", { name: "Robert" });
      await say("names", "new name");
      await person.says(".msg .name", "Robert");
    },
    async "today becomes yesterday"() {
      await enter("night");
      await later(25 * 3_600_000, () => until(() => !/Today|:/.test(all(`.day, ${row("night")} time`).map(driver.wholeText).join())));
    },
    async "a contact is found and watched without a conversation"() {
      await api("ann", "PUT", "/contacts/cas", {});
      await api("cas", "PUT", "/contacts/ann", {});
      await person.fill(".seek input", "cas");
      await later(48 * 3_600_000, () => person.says(".found .dot.on"));
      await person.fill(".seek input", "");
    },
    async "a translated page goes on"() {
      await enter("foreign");
      translate();
      await say("foreign", "second");
      equal(await person.says(`${row("foreign")} .line2 .cut`, "second").then((text) => text.split(": ")[1]), "second");
      translate();
      await person.write("third");
      equal(await person.says(`${row("foreign")} .line2 .cut`, "third"), "You: third");
    },
    async "every row has its last message, and a resting pointer hides nothing"() {
      await group("oldest");
      await times(54, (i) => group(`row-${i}`)); // more than the page keeps up to date unasked
      await until(() => {
        all(".list .scroll")[0].scrollTop = 1e6;
        return all(".conv").filter((conv) => /first of (row-|oldest)/.test(driver.visibleText(conv))).length === 55;
      });
      await person.hover(".list");
      await say("oldest", "news");
      await person.says("li:first-child > .conv", "news");
    },
  };

  person.screenCase = async (name, given) => {
    tokens = given;
    go("/");
    await person.hover(".talk.none"); // somebody is looking
    await api("bob", "PUT", "/profile", { name: "Bob" });
    await cases[name]();
    return true;
  };
  return Object.keys(cases);
})();
