// Decides between the two layouts. A user who has not chosen one gets the sidebar in a workspace with channels, and otherwise the list.
import { withTimeout } from "../../sdk/retry.js";

/** @import { Model } from "../state/model.js" */

const answerWithin = 3000; // ms

/**
 * Returns the values of the user setting "sidebar", which any program of the user's may have written. Release 0.6.0 records the choice of
 * the list as a setting without a layout.
 * @param {any} setting @returns {Record<string, any>}
 */
export const valuesOf = (setting) => (setting?.constructor === Object ? { layout: "list", ...setting } : {});

/**
 * The device remembers that there are channels, so that leaving the last one does not change the layout. A list that is in use is not
 * rearranged: a first channel that arrives later takes effect at the next load.
 * @param {Model} model @param {boolean} found
 */
export function noteChannels(model, found) {
  if (!model.loaded) model.hasChannels ||= found;
  model.storage.set("channels", model.hasChannels || found).catch(() => {});
}

/** Loads what the layout depends on. A new device asks the server, so that it does not show the other layout first. @param {Model} model */
export async function loadLayout(model) {
  const { storage, session } = model;
  const [sidebar, channels] = await Promise.all([storage.get("sidebar"), storage.get("channels")]);
  model.sidebar = sidebar ?? model.sidebar;
  model.hasChannels ||= !!channels;
  if ((sidebar && channels !== undefined) || model.embedded || !navigator.onLine) return;
  const get = (path) => withTimeout(session.http("GET", path), answerWithin, path).catch(() => {}); // guests have no directory
  const [user, directory] = await Promise.all([get("/v1/settings"), get("/v1/channels?limit=1")]);
  if (!user) return;
  model.sidebar.values = { ...valuesOf(user.settings.sidebar), ...model.sidebar.pending };
  model.hasChannels ||= directory?.channels.length > 0; // even if the list has loaded first, because it is not shown yet
  noteChannels(model, model.hasChannels);
  await storage.set("sidebar", model.sidebar);
}
