import { forgetRescuedDrafts } from "../../sdk/compose/draft-storage.js";
import { withTimeout } from "../../sdk/retry.js";
import { deleteUserData } from "../../sdk/state/unsent-files.js";
import { scoped } from "../lib/storage.js";
import { postToTabs } from "../lib/tabs.js";
import { isSuperseded } from "../notifications/shared.js";
import { workers } from "../pwa/workers.js";

/** @typedef {import("../../sdk/index.js").Storage} Storage */

const leaveWithin = 2000; // ms

/**
 * Ends the session and deletes what the browser has stored. If another user has since signed in from another tab, their session, push
 * subscription and unsent messages remain. `close` takes the chat off the screen, and returns the storages.
 * @param {import("../state/model.js").Model} model @param {() => Storage[]} close
 */
export async function signOut(model, close) {
  model.client.setPresence("offline");
  const leaving = model.call?.leave();
  postToTabs({ user: model.me, left: true });
  const superseded = await isSuperseded(model.session);
  if (!superseded) await endPush().catch(() => {});
  if (leaving) await withTimeout(leaving, leaveWithin, "leaving the call").catch(() => {}); // it needs the session
  await model.session.signOut().catch(() => {}); // it has ended on this device anyway
  const storages = close();
  await new Promise((done) => setTimeout(done)); // closing components may still write
  if (!superseded) forgetRescuedDrafts();
  await Promise.allSettled(storages.map((storage) => (superseded ? forgetUser(storage, model.me) : storage.clear())));
  history.replaceState(null, "", "/");
}

async function endPush() {
  const worker = await workers()?.getRegistration();
  const subscription = await worker?.pushManager?.getSubscription();
  await subscription?.unsubscribe();
}

/** @param {Storage} storage @param {string} user */
async function forgetUser(storage, user) {
  await scoped(storage, user).clear();
  await deleteUserData(storage, user);
}
