// Downloads the rest of the call interface when the user first calls, or when one of their conversations has a call.
import { html, useEffect, useState } from "../ui/view.js";
import { inboxOf } from "../../sdk/index.js";
import { useChanges } from "../lib/observable.js";
import { lazy } from "../ui/lazy.js";
import { callRequestsOf } from "./requests.js";

const CallLayer = lazy(() => import("./layer.js"), "CallLayer");

/** @param {{model: import("../state/model.js").Model, go: (path: string) => void}} props */
export function CallLoader({ model, go }) {
  const requests = callRequestsOf(model);
  const [needed, setNeeded] = useState(false);
  const [latest, setLatest] = useState(""); // the call that was noticed last
  useChanges(requests);
  useEffect(() => {
    const inbox = inboxOf(model.client);
    const notice = (/** @type {string[]} */ convs) => {
      const row = convs.map((conv) => inbox.row(conv)).find((one) => one?.call);
      if (row) setLatest(`${row.conv} ${row.call?.id}`);
    };
    notice(inbox.getSnapshot().rows.map(({ conv }) => conv));
    return inbox.watchAll(notice);
  }, [model]);
  // After a failed download, the next call tries again.
  useEffect(() => void (latest && CallLayer.load().then(() => setNeeded(true), () => {})), [latest]);
  useEffect(() => void (requests.current && CallLayer.load().then(() => setNeeded(true), () => {})), [requests.current]);
  if (!needed && !requests.current) return null;
  return html`<${CallLayer} model=${model} go=${go} requests=${requests} onClose=${() => requests.close()} />`;
}
