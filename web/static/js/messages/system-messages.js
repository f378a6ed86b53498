// What a change of a conversation is called.
import { every, spanName } from "../lib/format.js";
import { isolated, printable } from "../people/names.js";

export const roles = { owner: "an owner", admin: "an admin", writer: "a member", reader: "a reader" };

const quoted = (title) => `“${isolated(printable(title))}”`;

let listOf; // made when it is first used

// nameOf gives the name of a user; the reader is "You". invited says whether nobody has a name yet.
export function noticeText(entry, nameOf, invited = (_user) => false) {
  if (entry.device === "!import") return null; // an import only reconstructs the members and settings
  const name = (user) => isolated(nameOf(user));
  const object = (user) => name(user).replace(/^You$/, "you");
  const by = entry.device === "!scim" ? "Your organization" : name(entry.sender);
  const users = (entry.changes ?? []).map(({ user }) => user);
  const others = users.filter((user) => user !== entry.sender);
  listOf ??= new Intl.ListFormat("en-GB", { type: "conjunction" });
  const people = listOf.format(
    others
      .slice(0, 3)
      .map(object)
      .concat(others.length > 3 ? [`${others.length - 3} more`] : []),
  );
  switch (entry.type) {
    case "created":
      return entry.kind === "direct" ? null : `${by} created ${entry.title ? quoted(entry.title) : `the ${entry.kind}`}`;
    case "member_added":
      if (others.length) return `${by} ${!others[3] && others.every(invited) ? "invited" : "added"} ${people}`;
      return entry.device ? `${by} joined` : `${by} registered, and can read from here on`;
    case "member_removed":
      if (others.length) return `${by} removed ${people}`;
      return entry.device ? `${by} left` : `Somebody has registered as ${entry.sender}, and needs a link to join`;
    case "role_changed":
      return `${by} made ${people || by} ${roles[entry.changes[0]?.role] ?? "a member"}`;
    case "edit":
      return entry.target === 1 ? changeText(by, entry.text, object) : null;
    default:
      return null;
  }
}

function changeText(by, text, name) {
  let change;
  try {
    change = JSON.parse(text);
  } catch {
    return null;
  }
  if (change.title !== undefined) return `${by} named it ${quoted(change.title)}`;
  if (change.topic !== undefined)
    return change.topic ? `${by} changed the description` : `${by} removed the description`;
  if (change.listed) return `${by} made the channel public`;
  if (change.open !== undefined)
    return `${by} ${change.open ? "opened the channel to everybody" : "closed the channel to others"}`;
  if (change.retention_ms !== undefined)
    return `${by} set messages to be kept ${change.retention_ms ? `for ${spanName(change.retention_ms)}` : "for good"}`;
  if (change.slow_ms !== undefined)
    return `${by} ${change.slow_ms ? `started slow mode: one message ${every(change.slow_ms)}` : "ended slow mode"}`;
  if (change.share_history) return `${by} shared the earlier chat history`;
  if (change.policy) return change.policy === "all" ? `${by} made the chat history visible to new members` : `${by} hid the chat history from new members`;
  if (change.post) return `${by} allowed ${change.post === "admins" ? "only admins" : "all members"} to post`;
  if (change.invite || change.everyone) return `${by} changed the permissions`;
  if (change.ban) return `${by} banned ${name(change.ban)}`;
  if (change.unban) return `${by} unbanned ${name(change.unban)}`;
  if (change.restrict) return `${by} restricted ${name(change.restrict)} for ${spanName(change.duration_ms)}`;
  if (change.unrestrict) return `${by} allowed ${name(change.unrestrict)} to post again`;
  if (change.erase_all) return `${by} deleted all messages from ${name(change.erase_all)}`;
  if (change.pin) return `${by} pinned a message`;
  if (change.unpin) return `${by} unpinned a message`;
  return change.avatar !== undefined ? `${by} changed the picture` : null;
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
