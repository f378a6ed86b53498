// A real call without participants, which connects to the media port once over each protocol.
import { Connection } from "../../sdk/calls/connection.js";
import { sendOffer, takeSeat } from "../../sdk/calls/signaling.js";
import { newID, randomHex } from "../../sdk/ids.js";

/** @import { Session } from "../../sdk/index.js" */
/** @typedef {{pending?: boolean, error?: any, unreachable?: string[]}} Step the step has succeeded if it has none of these */

// Captures the protocol, the address and the port of an ICE candidate in an SDP.
const candidate = /^a=candidate:\S+ \d+ (\S+) \d+ (\S+) (\d+) .*\r?\n/gm;

/**
 * Connects with only those of the server's addresses that use one protocol.
 * @param {Session} session @param {string} conv @param {import("../../sdk/calls/signaling.js").Seat} seat @param {string} protocol
 * @returns {Promise<Step>}
 */
async function connectOver(session, conv, seat, protocol) {
  let reached = false;
  const connection = new Connection({
    status() {
      reached = true;
      connection.close();
    },
  });
  try {
    connection.send({}, true);
    const answer = await sendOffer(session, conv, seat, await connection.offer());
    const tried = new Set();
    const sdp = answer.sdp.replace(candidate, (line, transport, host, port) => {
      if (transport.toLowerCase() !== protocol) return "";
      tried.add(host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`);
      return line;
    });
    await connection.accept({ ...answer, sdp });
    await connection.closed;
    return reached ? {} : { unreachable: [...tried] };
  } finally {
    connection.close();
  }
}

/**
 * Reports the steps "server", "udp" and "tcp", or rejects if no call can be started.
 * @param {Session} session @param {(name: string, step: Step) => void} report
 */
export async function testCall(session, report) {
  const conv = `test-call-${randomHex(8)}`;
  await session.http("POST", "/v1/conversations", { conv, kind: "group", title: conv }, { key: newID() });
  try {
    const seat = await takeSeat(session, conv, {}, () => true);
    report("server", {});
    for (const protocol of ["udp", "tcp"]) {
      report(protocol, { pending: true });
      report(protocol, await connectOver(session, conv, seat, protocol).catch((error) => ({ error })));
    }
  } finally {
    // This also ends the call. If it fails, the user can delete the conversation like any other.
    await session.http("DELETE", `/v1/conversations/${conv}`, undefined, { key: newID() }).catch(() => {});
  }
}
