import { syncDrafts } from "../../sdk/compose/draft-sync.js";
import { keepProfiles } from "../../sdk/state/profile-refresh.js";
import { startEmoji } from "../emoji/custom.js";
import { startPolling } from "./polling.js";

const againAfter = 2000; // ms; twice as long each time
const againAfterMax = 600_000; // ms

/**
 * Others can begin a private conversation only with somebody who has keys. So each browser sees to that once, without a word.
 * @param {import("./model.js").Model} model
 */
async function bePrepared(model) {
  if (!model.has("private") || !model.session.stored || !isSecureContext || (await model.storage.get("private/prepared"))) return;
  await (await model.client.sealed()).start();
  await model.storage.set("private/prepared", true);
}

/**
 * Tries after each failure, and with each connection: the next node may be the first that allows private conversations.
 * Returns the function that ends it.
 * @param {import("./model.js").Model} model
 */
function keepPrepared(model) {
  let timer;
  let failures = 0;
  const attempt = () => {
    clearTimeout(timer);
    if (model.client.state.phase !== "online") return;
    bePrepared(model).catch(() => {
      clearTimeout(timer);
      if (model.privacy?.obstacle !== "old") timer = setTimeout(attempt, Math.min(againAfter * 2 ** failures++, againAfterMax));
    });
  };
  attempt();
  return model.client.on("state", attempt);
}

/** @param {import("./model.js").Model} model */
function startDraftSync(model) {
  if (model.embedded) return () => {}; // it would store the drafts of the user's other conversations, and no sign-out would delete them
  const sync = syncDrafts(model.client);
  sync.sources.add((conv) => model.room(conv).log.newest?.entries ?? [{ type: "message", ...model.room(conv).last }]);
  return model.listen(() => sync.dropSent());
}

/** Starts the background work that needs a connection. It runs until the model is closed. @param {import("./model.js").Model} model */
export function startDeviceSync(model) {
  if (model.client.state.phase === "closed") return;
  const ends = [startDraftSync(model), startEmoji(model), keepPrepared(model), startPolling(model), keepProfiles(model.people, model.client)];
  model.client.on("state", ({ phase }) => phase === "closed" && ends.forEach((end) => end()));
}
