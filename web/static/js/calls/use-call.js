// Ties a call to the life of its panel, and tells screen readers what happens in it.
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "../ui/view.js";
import { joinCall } from "../../sdk/calls/index.js";
import { isolated, t } from "../i18n/translate.js";
import { listOf } from "../lib/format.js";
import { savedDevices } from "./devices-dialog.js";

/** @import { CallState } from "../../sdk/calls/index.js" */
/** @import { Props } from "./layer.js" */

/**
 * Joins the requested call, and leaves it when the calling component is removed. `sent` is the state of the microphone and the camera before
 * the call ended, which turns both off.
 * @param {Props & {request: import("./requests.js").Request}} props
 */
export function useCall({ model, requests, request, announce }) {
  const call = useMemo(() => joinCall(model.client, request.conv, { ...request, devices: savedDevices() }), []);
  const [, draw] = useState(null);
  const sent = useRef({ muted: request.muted, video: request.video });
  useLayoutEffect(() => {
    model.call = call;
    const unsubscribe = call.subscribe(() => {
      const { phase, muted, camera } = call.getSnapshot();
      if (phase !== "ended") sent.current = { muted, video: phase === "preparing" ? request.video : camera };
      draw({});
    });
    return () => {
      unsubscribe();
      call.leave();
    };
  }, []);
  /** @type {CallState} */
  const state = call.getSnapshot();
  useLayoutEffect(() => {
    if (state.phase !== "ended") return;
    if (state.error) return requests.fail();
    announce(t("calls.ended"));
    requests.close();
  }, [state.phase]);
  useNews(model, state, announce);
  return { call, state, sent: sent.current };
}

/** @param {Props["model"]} model @param {CallState} state @param {Props["announce"]} announce */
function useNews(model, { phase, participants, screen }, announce) {
  const names = (/** @type {string[]} */ users) => listOf(users.map((user) => isolated(model.people.name(user))));
  const others = participants.filter(({ self }) => !self).map(({ user }) => user);
  const known = useRef(/** @type {string[]} */ ([]));
  useEffect(() => {
    const joined = others.filter((user) => !known.current.includes(user));
    const left = known.current.filter((user) => !others.includes(user));
    known.current = others;
    if (joined.length) announce(t("calls.joined", { names: names(joined) }));
    else if (left.length && phase !== "ended") announce(t("calls.left", { names: names(left) }));
  }, [others.join()]);
  const sharer = screen?.user;
  useEffect(() => void (sharer && sharer !== model.me && announce(t("calls.screenOf", { name: model.people.name(sharer) }))), [sharer]);
}
