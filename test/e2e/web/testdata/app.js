// What a device keeps for times without a network.
(() => {
  const result = (request) => new Promise((done, fail) => Object.assign(request, { onsuccess: () => done(request.result), onerror: fail }));
  const read = async (query) => {
    const db = await result(indexedDB.open("chatnode"));
    return result(query(db.transaction("rows").objectStore("rows"))).finally(() => db.close());
  };
  const hasPage = async (version) => String(await caches.keys()) === `page ${version}` && !!(await caches.match("/", { ignoreVary: true }));
  globalThis.person.keeps = (version, keys) => globalThis.person.until(async () => {
    const stored = await read((rows) => rows.getAllKeys());
    return keys.every((key) => stored.includes(key)) && hasPage(version);
  });
  globalThis.person.cachedCatalogs = async () => {
    const requests = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
    return requests.flat().flatMap(({ url }) => url.split("/locales/")[1] ?? []);
  };
  globalThis.person.deviceID = async () => (await read((rows) => rows.get("session"))).device;
})();
