// Keeps the files of the page, so that it opens without a network. The network is asked first for the page itself, so an
// upgrade shows at the next load. Nothing that a user wrote is kept here: the page has that in IndexedDB.

import { deviceLanguage, kept as storage } from "./js/notifications/shared.js";

// The node fills these in. So the worker changes with every version of the page, and browsers fetch it anew.
const version = "{{version}}";
const files = "{{files}}".split(" ");

const prefix = "page ";
const own = prefix + version;
const assets = `/assets/${version}/`;
const patience = 4000; // ms that a load waits for a network that is there but does not answer
const catalogTimeout = 2000; // ms that a notification waits for a catalog; Firefox expects the notification within 3 s

const isOwnPage = async (response) => response.ok && !response.redirected && (await response.clone().text()).includes(assets);

// During an upgrade a node of another version may answer, and a proxy may answer with its sign-in page. Only a file of the
// version in its address is immutable.
const isOwnFile = (response) => response.ok && !!response.headers.get("Cache-Control")?.includes("immutable");

/** Looks in the files of all versions: the older one serves until the newer one is complete. @param {string} path */
const kept = (path) => caches.match(path, { ignoreVary: true }).catch(() => undefined);

/** Returns the paths of the files that this device needs: the texts of its own language, and encryption code only if it is in use. */
async function neededFiles() {
  const [language, encryption] = await Promise.all([deviceLanguage(), storage.get("private").catch(() => false)]);
  const isNeeded = (name) => (/^(locales|emoji)\//.test(name) ? name.includes(`/${language}.`) : encryption || !name.includes("/private/"));
  return files.filter(isNeeded).map((name) => assets + name);
}

/**
 * Returns a catalog from the cache, or else from the network. During an upgrade, the previous version's catalog is good enough.
 * @param {string} name the name of a file in web/dist/locales
 */
export async function fetchCatalog(name) {
  const cachedVersions = (await caches.keys().catch(() => [])).map((key) => key.slice(prefix.length));
  for (const candidate of [version, ...cachedVersions]) {
    const response = await kept(`/assets/${candidate}/locales/${name}`);
    if (response) return response;
  }
  return fetch(`${assets}locales/${name}`, { signal: AbortSignal.timeout(catalogTimeout) });
}

/** Fetches what is missing of this version. The page is stored last, so that a stored page always has its files. */
export async function keepFiles() {
  const get = async (path, fits) => {
    const response = await fetch(path);
    if (!(await fits(response))) throw new Error(`${path} is not of version ${version}`);
    return response;
  };
  // Each time, since its headers name the other nodes. First, so that an outdated worker does not open its deleted cache again.
  const start = await get("/", isOwnPage);
  const cache = await caches.open(own);
  const keep = async (path) => cache.put(path, await get(path, isOwnFile));
  const there = new Set((await cache.keys()).map(({ url }) => new URL(url).pathname));
  const needed = await neededFiles();
  await Promise.all(needed.map((path) => there.has(path) || keep(path)));
  await cache.put("/", start);
  for (const path of there) if (path.includes("/locales/") && !needed.includes(path)) await cache.delete(path); // the previous language
  for (const name of await caches.keys()) if (name.startsWith(prefix) && name !== own) await caches.delete(name);
}

/** Replaces the files of an earlier version, if the device has any. If that fails, the next load of the page tries again. */
export const renewFiles = () => kept("/").then((stored) => stored && keepFiles()).catch(() => {});

/** @param {Request} request */
async function page(request) {
  const fresh = fetch(request);
  fresh.catch(() => {}); // it may fail before anybody waits for it
  const stored = await kept("/");
  if (!stored) return fresh;
  const answered = fresh.then((response) => (response.status >= 500 ? stored : response)).catch(() => stored);
  return Promise.race([answered, new Promise((late) => setTimeout(late, patience, stored))]);
}

/** Answers for the page and its files, and leaves everything else to the browser. @param {FetchEvent} event */
export function serve(event) {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  if (request.method !== "GET" || origin !== location.origin) return;
  if (request.mode === "navigate" && /^\/($|c\/)/.test(pathname)) event.respondWith(page(request));
  else if (pathname.startsWith("/assets/")) event.respondWith(kept(pathname).then((file) => file ?? fetch(request)));
}
