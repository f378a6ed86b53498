import { BrowserStorage, createClient, isPrivate, MemoryStorage, Nodes } from "../../sdk/index.js";
import { reportIdleness } from "../../sdk/activity.js";
import { withTimeout } from "../../sdk/retry.js";
import { t } from "../i18n/translate.js";
import { scoped } from "../lib/storage.js";
import { Model } from "../state/model.js";
import { options, reload, requestSession, SignedOut, tellHost } from "./host.js";
import { EmbeddedRoom } from "./room.js";

const storageWithin = 2000; // ms

/** The web client's model, for a user whom another site has signed in. */
class EmbeddedModel extends Model {
  embedded = true;

  /** @param {string} feature */
  has(feature) {
    return feature !== "private" && super.has(feature); // the frame cannot show encrypted conversations
  }

  title() {
    return options.title || t("embed.title");
  }

  /** @param {string} id */
  newRoom(id) {
    return new EmbeddedRoom(this.client, id);
  }
}

/** Returns where drafts and unsent messages wait for the next page. The web client has another database, and each site its own part. */
async function openStorage() {
  const storage = scoped(new BrowserStorage("chatnode-embed"), options.origin);
  const usable = await withTimeout(storage.get("usable"), storageWithin, "the storage").then(() => storage, () => new MemoryStorage());
  // If the site is on the web client's domain, both share localStorage and channels. Without `binary`, drafts stay out of localStorage.
  return Object.assign(usable, { binary: false, channel: `chatnode-embed ${options.origin}` });
}

/** Connects with the site's token. The history stays in memory, because the frame may not learn when the user signs out of the site. */
export async function startModel() {
  const [first, storage] = await Promise.all([requestSession(), openStorage()]);
  const { user, conv } = first;
  if (isPrivate(conv)) throw new Error("the script tag cannot show an end-to-end encrypted conversation");
  let unused = first.token;
  const token = async () => {
    const next = unused ? first : await requestSession().catch((error) => {
      tellHost("error", { message: error.message });
      if (error instanceof SignedOut) reload();
      throw error;
    });
    unused = "";
    if (next.user === user && next.conv === conv) return next.token;
    reload(); // someone else has signed in to the site
    throw new Error("the site's user has changed");
  };
  const nodes = new Nodes(location.origin);
  const memory = scoped(new MemoryStorage(), user);
  const client = createClient(nodes, { token, user, storage, cacheStorage: memory });
  const session = { user, stored: false, http: client.http.bind(client) };
  const model = new EmbeddedModel(client, session, nodes, memory, () => {});
  nodes.discover();
  reportIdleness(client);
  await model.start(conv);
  return { model, room: /** @type {EmbeddedRoom} */ (model.room(conv)) };
}
