// Counts the messages about a listing by following the change stream.
import { readFile, rename, writeFile } from "node:fs/promises";

/**
 * Follows the change stream in the background, and returns a function that reports the number of messages in each conversation.
 *
 * The counts and the cursor are saved together, so every message is counted exactly once, even if this process or a node is killed. With
 * a database, update both in one transaction.
 *
 * @param {import("@chatnode/client/backend").Backend} backend
 * @param {string} file where the state is saved
 * @param {string} prefix the beginning of the IDs of the conversations to count
 */
export async function trackInquiries(backend, file, prefix) {
  /** @type {{cursor: string, messages: Record<string, number>}} */
  let state;
  const save = async (next) => {
    await writeFile(`${file}.new`, JSON.stringify(next));
    await rename(`${file}.new`, file);
    state = next;
  };
  try {
    state = JSON.parse(await readFile(file, "utf8"));
  } catch (error) {
    if (error.code !== "ENOENT") throw error;
    await backend.changes.enable();
    await save({ cursor: (await backend.changes.read()).cursor, messages: {} });
  }

  const follow = async () => {
    for await (const { cursor, changes } of backend.changes.follow({ cursor: state.cursor, types: ["message"] })) {
      const messages = { ...state.messages };
      for (const { conv, entries } of changes) {
        if (conv.startsWith(prefix)) messages[conv] = (messages[conv] ?? 0) + entries.length;
      }
      await save({ cursor, messages });
    }
  };
  void follow(); // It retries temporary errors. Any other error, such as an expired cursor, ends the process.
  return () => state.messages;
}
