// Decides which entries appear as system messages. Their sentences are in system-text.js, which is not part of the first load.
import { isImported } from "../../sdk/index.js";
import { lazy } from "../ui/lazy.js";

export const SystemText = lazy(() => import("./system-text.js"), "SystemText", "idle", true);

// The settings that have a sentence. If an entry changes several, it reports the first one.
const settings =
  "ban unban restrict unrestrict erase_all pin unpin webhook_stopped webhook_taken_over " +
  "archived title topic listed open retention_ms slow_ms share_history policy post permission members_max avatar";
const clearable = /^(archived|title|topic|open|avatar)$|_ms/; // an empty value is also a change

/** Returns the changes of an entry that edits a conversation, and as `setting` the name of the one to report. @param {{text: string}} entry */
export function settingsChangeOf({ text }) {
  try {
    const change = JSON.parse(text);
    change.permission = Object.values(change).some((value) => value === "admins" || value === "members");
    return { ...change, setting: settings.split(" ").find((name) => (clearable.test(name) ? name in change : change[name])) };
  } catch {
    return {};
  }
}

/** @param {any} entry @returns {boolean} */
export function isSystemMessage(entry) {
  const { type } = entry;
  if (isImported(entry)) return false; // an import only reconstructs the members and settings
  if (type === "edit") return entry.target === 1 && !!settingsChangeOf(entry).setting;
  return type === "created" ? entry.kind !== "direct" : ["member_added", "member_removed", "role_changed"].includes(type);
}

const runMin = 4; // notices of one kind and sender in a row that become one line

// Puts runs of like notices together. What it made of an entry before is used again, so that the
// page can tell by the object whether something changed.
export function gather(entries, made) {
  const out = [];
  for (let i = 0; i < entries.length; i++) {
    const first = entries[i];
    let end = i + 1;
    while (first.type === "member_added" && entries[end]?.type === first.type && entries[end].sender === first.sender)
      end++;
    if (end - i < runMin) {
      out.push(first);
      continue;
    }
    let run = made.get(first);
    if (run?.length !== end - i) {
      run = { ...first, changes: entries.slice(i, end).flatMap((entry) => entry.changes), length: end - i };
      made.set(first, run);
    }
    out.push(run);
    i = end - 1;
  }
  return out;
}
