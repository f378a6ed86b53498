// What a person does with private conversations, as further functions of person.js and files.js.
{
  const { until, find, press, fill, says, gone, goTo } = person;
  const spelled = async (part) => [...(await until(() => find(`${part} .spelled`))).querySelectorAll("[aria-hidden]")].map(driver.visibleText);

  const result = (request) => new Promise((done) => (request.onsuccess = () => done(request.result)));

  // All that the page sends from now on, as text.
  const sent = [];
  const note = (...parts) => {
    for (const part of parts) {
      if (part instanceof ArrayBuffer) sent.push(new TextDecoder("latin1").decode(part));
      else if (part) sent.push(String(part));
    }
  };
  const tap = (owner, name, partsOf) => {
    const real = owner[name];
    owner[name] = function (...args) {
      note(...partsOf(args));
      return real.apply(owner === globalThis ? owner : this, args); // in Firefox a script has a global object of its own
    };
  };
  tap(WebSocket.prototype, "send", (args) => args);
  tap(XMLHttpRequest.prototype, "open", (args) => args);
  tap(XMLHttpRequest.prototype, "send", (args) => args);
  tap(globalThis, "fetch", ([address, init]) => [address, init?.body]);

  Object.assign(person, {
    // The first thing that the page has sent or loaded with this text in it, or "".
    async told(text) {
      const found = [...sent, ...(await person.loaded())].find((part) => part.includes(text));
      return found?.slice(0, 300) ?? "";
    },
    tells: (text) => until(() => person.told(text)),
    // Waits until others can begin a private conversation with this person.
    async prepared() {
      const db = await result(indexedDB.open("chatnode"));
      await until(async () => (await result(db.transaction("rows").objectStore("rows").getAllKeys())).some((key) => key.endsWith("/prepared")));
      db.close();
      return true;
    },
    async signIn(user) {
      await says("h1", "Sign in");
      await fill("#user", user);
      await fill("#password", "correct horse");
      await press("form .btn.main", "");
      await says(".list", "");
      return true;
    },
    async pickPeople(...users) {
      for (const user of users) {
        await fill("#people", user);
        await press(".found button", user);
      }
      return true;
    },
    // Fills in the dialog for a private group, or without a title for a private conversation with one person.
    async planPrivate(title, ...users) {
      await press('[aria-label="New conversation"]', "");
      await press("dialog .seg button", title ? "Group" : "Direct message");
      if (title) await fill("#title", title);
      if (title) await press("dialog .choice label", "Visible");
      await person.pickPeople(...users);
      return press("#private", "");
    },
    async confirm(button) {
      await press("dialog .row button", button);
      return gone("dialog");
    },
    async showPrivate(title) {
      await goTo("/");
      await press(".conv:has([aria-label=Encrypted])", title);
      return says(".who", "Encrypted");
    },
    shownID: () => until(() => location.pathname.split("/")[2]),
    async addMember(user) {
      await press(".who", "");
      await press(".side .head button", "Add");
      await person.pickPeople(user);
      return person.confirm("Add");
    },
    async removeMember(user) {
      await press(".who", "");
      await press(".members .rowb", user);
      await press(".person .rowb", "Remove from");
      return person.confirm("Remove");
    },
    async loseStorage() {
      for (const { name } of await indexedDB.databases()) await result(indexedDB.deleteDatabase(name));
      return true;
    },
    async askToBeLetIn() {
      await goTo("/#settings/devices");
      return press(".locked button", "Verify with another device");
    },
    codeShown: async () => (await spelled(".locked")).join(" "),
    openLetIn: () => goTo("/#settings/letin"),
    async typeCode(code) {
      await fill("#code", code);
      return press("dialog button", "Approve");
    },
    recoveryCode: async () => (await spelled("dialog")).join("-"),
    async recover(code) {
      await press(".locked button", "Enter your recovery code");
      await fill("#recovery", code);
      return press(".locked form button", "Verify");
    },
    async removeDevice(name) {
      await goTo("/#settings/devices");
      await driver.click(() => driver.locate(".readers li:has(button)", name)().map((row) => row.querySelector("button")));
      await person.confirm("Remove");
      return says(".readers .note", "It has no access to new messages");
    },
    // Waits until all these messages are shown, and none that cannot be read.
    async reads(...texts) {
      await until(() => texts.every((text) => find(".msg[data-seq] .text", text)) && !document.querySelector(".unreadable"));
      return true;
    },
    // The sign-in that the browser keeps, after some changes.
    async signedIn(changes = {}) {
      const db = await result(indexedDB.open("chatnode"));
      const rows = db.transaction("rows", "readwrite").objectStore("rows");
      const grant = { ...(await result(rows.get("session"))), ...changes };
      await result(rows.put(grant, "session"));
      db.close();
      return grant;
    },
    // From now on, whoever signs in reaches the server as this user.
    async signInsAreOf(user) {
      const { fetch } = globalThis;
      const changed = (init) => ({ ...init, body: JSON.stringify({ ...JSON.parse(init.body), user }) });
      globalThis.fetch = (address, init) => fetch(address, String(address).endsWith("/v1/login") ? changed(init) : init);
      return true;
    },
    // The storage for keys refuses to open a few times.
    async failStorage(times) {
      const { open } = IDBFactory.prototype;
      IDBFactory.prototype.open = function (name, ...rest) {
        if (name === "chatnode-device" && times-- > 0) throw new DOMException("it is busy", "UnknownError");
        return open.call(this, name, ...rest);
      };
      return true;
    },
    // The address of the service worker, once one runs whose address ends so.
    worker: (end) => until(async () => [(await navigator.serviceWorker.getRegistration())?.active].find((one) => one?.scriptURL.endsWith(end))?.scriptURL),
    // Deletes the messages that the device has kept.
    async forgetPages() {
      const db = await result(indexedDB.open("chatnode"));
      const rows = db.transaction("rows", "readwrite").objectStore("rows");
      const pages = (await result(rows.getAllKeys())).filter((key) => key.includes("/page/"));
      await Promise.all(pages.map((key) => result(rows.delete(key))));
      db.close();
      return true;
    },
    // How many ms it takes from a list that stands to the first 60 messages of a conversation, which it has not read.
    async timeToOpen(conv) {
      await until(() => [...document.querySelectorAll(".conv")].every((row) => driver.wholeText(row).includes("Order 119")) && find(".conv"));
      await until(async () => (await person.loaded()).some((address) => address.includes("/lazy/install.js"))); // the last that a page loads
      const start = performance.now();
      void goTo(`/c/${conv}/3`); // waiting for the page to settle would be measured too
      await until(() => find(".msg", "Order 1:"));
      await person.painted();
      return performance.now() - start;
    },
    // Finds wording that other chat apps do not use for encryption. Users take "private" to mean invite-only.
    async nonstandardTerms() {
      const labels = ["aria-label", "title", "placeholder"].flatMap((name) => [...document.querySelectorAll(`[${name}]`)].map((e) => e.getAttribute(name)));
      return [document.body.innerText, ...labels].join(" ").match(/\b(private(ly)?|sealed|anew|lets? (\w+ ){0,2}in)\b/gi)?.join(" ") ?? "";
    },
  });
}
