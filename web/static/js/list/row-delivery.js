import { html, useEffect, useRef, useState } from "../ui/view.js";
import { deliveryOf, listOf, receiptsAfter, receiptsMax, withReceipts } from "../../sdk/state/delivery.js";
import { DeliveryStatus } from "../ui/avatar.js";

/** @import { Room } from "../state/room.js" */

const followedMax = 200; // subscriptions; a connection may have 1,000
const replayMax = 400; // entries after the message, among which members may have changed

let followed = 0;

/**
 * Receipts come only with a subscription, so a row has one while it waits for them. Returns a function that ends it.
 * @param {Room} room @param {number} seq @param {(state: string) => void} onChange
 */
function followDelivery(room, seq, onChange) {
  let { receipts } = room;
  /** @type {import("../../sdk/index.js").Entry[]} */
  const events = [];
  const report = () => onChange(deliveryOf(seq, room.me, { receipts: listOf(receipts), events, info: room.info, row: room.row }).state);
  const subscription = room.client.subscribe(room.id, {
    from: Math.max(seq, room.row.head - replayMax) + 1,
    shared: true,
    entries(entries) {
      events.push(...entries.filter(({ changes }) => changes));
      receipts = receiptsAfter(receipts, entries);
      report();
    },
    marks(marks) {
      receipts = withReceipts(receipts, marks);
      report();
    },
    ended() {}, // the row keeps its state
  });
  followed++;
  return () => {
    followed--;
    subscription.close();
  };
}

/** The delivery status of the user's own last message. Its key must be the sequence number. @param {{room: Room, seq: number}} props */
export function RowDelivery({ room, seq }) {
  const [reported, setReported] = useState("sent");
  const [restored, setRestored] = useState(false);
  const best = useRef("sent"); // the timeline forgets its receipts while it is closed
  const known = [best.current, reported, room.deliveryOf(seq).state];
  best.current = ["read", "delivered"].find((state) => known.includes(state)) ?? "sent";
  const hasReceipts = room.size > 1 && room.size <= receiptsMax && room.row.kind !== "channel";
  const awaits = hasReceipts && best.current !== "read" && !room.opened;
  useEffect(() => void (hasReceipts && room.restore().then(() => setRestored(true))), [hasReceipts]);
  useEffect(() => restored && awaits && followed < followedMax && followDelivery(room, seq, setReported), [restored, awaits]);
  return html`<${DeliveryStatus} state=${best.current} />`;
}
