// What a shorter retention period would delete.

/**
 * Returns how many messages a new retention period would delete at once. That is an upper bound, because message numbers also count deleted
 * messages, and because the history that is hidden from the user has unknown times.
 * @param {import("../../sdk/client.js").Client} client
 * @param {string} conv
 * @param {number} period in milliseconds
 * @returns {Promise<number>}
 */
export async function countExpiring(client, conv, period) {
  const info = await client.info(conv);
  if (info.retention_ms && period >= info.retention_ms) return 0;
  const sentBefore = async (/** @type {number} */ time) => {
    const [first] = (await client.history(conv, { time: Math.max(Math.round(time), 1), limit: 1 })).entries;
    return first ? first.msg_no - (first.type === "message" ? 1 : 0) : info.msg_no;
  };
  const old = await sentBefore(client.now() - period);
  const mayBeHidden = info.policy !== "all" || info.history_from;
  return mayBeHidden ? old : Math.max(old - (await sentBefore(0)), 0);
}
