// What the pages for emailed links ask the server. Asking changes nothing, so a mail scanner that runs these pages uses nothing up.
import { useEffect, useState } from "../ui/view.js";
import { previewEmailLink } from "../../sdk/email.js";
import { signInMethods } from "./sso.js";

/** @typedef {import("../../sdk/index.js").Nodes} Nodes */

/** Returns whether the server sends email. The page knows only that it is configured, not whether an upgrade is pending. @param {Nodes} nodes */
export function useEmail(nodes) {
  const [enabled, setEnabled] = useState(!!signInMethods.email);
  useEffect(() => void (enabled && nodes.http("GET", "/v1/sign-in").then(({ email }) => setEnabled(!!email), () => {})), []);
  return enabled;
}

/**
 * Returns what a link is for, or why that is unknown. The object is empty without a token, and until the server responds.
 * @param {Nodes} nodes @param {string | false} token @returns {{user?: string, address?: string, error?: any}}
 */
export function useEmailLink(nodes, token) {
  const [answer, setAnswer] = useState({});
  useEffect(() => void (token && previewEmailLink(nodes, token).then(setAnswer, (error) => setAnswer({ error }))), [token]);
  return answer;
}
