// Shows how an account is linked to single sign-on, or why it is not linked yet and what to do about that.
import { html, useEffect, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { rich, t } from "../i18n/translate.js";
import { Checkbox, commandLine, ErrorNote, ltr } from "./components.js";
import { withQuery } from "./paging.js";

/**
 * @typedef {object} Link the field `sso_link` of an account
 * @property {string} [identity] @property {string} [former] @property {string} [expected] @property {string} [awaits]
 * @property {boolean} [expired] @property {string} [missed] @property {string} [miss]
 * @property {boolean} [exception] @property {boolean} [rejected]
 */

/**
 * Reads the link of an account, which the pages of the list leave out. Both fields of the result are missing until the server has answered.
 * @param {Function} call @param {string} user
 * @returns {{link?: Link, failure?: string}}
 */
export function useLink(call, user) {
  const [result, setResult] = useState({});
  useEffect(() => {
    call("GET", withQuery("users", { user })).then(
      ({ users }) => setResult({ link: users[0]?.sso_link ?? {} }),
      (cause) => setResult({ failure: errorText(cause) }),
    );
  }, [user]);
  return result;
}

/** An email address can contain characters that a shell would interpret. @param {string} word */
const quoted = (word) => (/^[\w.:@+-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/**
 * Explains why an approved link has not happened. The result is undefined if nothing has gone wrong.
 * @param {Link} link
 * @returns {{label: string, text: unknown, command: string} | undefined} `command` holds the options of `chatnode user link-sso`
 */
function obstacleOf({ miss, missed = "", expired, awaits = "" }) {
  const values = { identity: ltr(missed) };
  const toMissed = `--to ${quoted(missed)}`;
  switch (miss) {
    case "unverified":
      return { label: t("consoleLink.unverified"), text: rich("consoleLink.unverifiedHelp", values), command: `${toMissed} --apply` };
    case "other":
      return { label: t("consoleLink.other"), text: rich("consoleLink.otherHelp", values), command: `${toMissed} --apply` };
    case "inactive":
      return { label: t("consoleLink.inactive"), text: rich("consoleLink.inactiveHelp", values), command: `${toMissed} --apply` };
  }
  // The preview also explains a reason that only a newer node knows.
  if (miss) return { label: t("consoleLink.conflict"), text: rich("consoleLink.conflictHelp", values), command: toMissed };
  if (!expired) return undefined;
  return { label: t("consoleLink.expired"), text: t("consoleLink.expiredHelp"), command: `--to ${quoted(awaits)} --apply` };
}

/** @param {Link} link */
const isApproved = ({ awaits, expected, miss }) => Boolean(awaits || expected || miss);

/** @param {Link} link */
function stateOf(link) {
  if (isApproved(link)) return obstacleOf(link)?.label ?? t("consoleLink.waiting");
  return link.identity && t("consoleLink.linked");
}

/** Returns the rows that a link adds to the facts about an account. @param {Link} [link] */
export const linkFacts = (link = {}) => [
  stateOf(link) && [t("consoleLink.title"), stateOf(link)],
  link.identity && [t("consoleLink.identity"), ltr(link.identity)],
  link.former && [t("consoleLink.former"), ltr(link.former)],
  link.expected && [t("consoleLink.expected"), ltr(link.expected)],
  link.awaits && [t("consoleLink.awaits"), ltr(link.awaits)],
];

/** Says what the state of a link means, and how to repair it. @param {{user: string, link?: Link, failure?: string}} props */
export function LinkNotes({ user, link = {}, failure }) {
  const obstacle = obstacleOf(link);
  return html`<${ErrorNote} text=${failure} />
    ${obstacle && html`<div class="note warn remedy"><p>${obstacle.text}</p>
      <p class="cmd" dir="ltr">${commandLine(`user link-sso ${user} ${obstacle.command}`)}</p></div>`}
    ${isApproved(link) && !obstacle && html`<p class="soft">${t("consoleLink.waitingHelp")}</p>`}
    ${link.rejected && html`<p class="note warn">${t("consoleLink.rejected")}</p>`}
    ${link.exception && html`<p class="note warn">${t("consoleLink.hasException")}</p>`}`;
}

/** Marks a row of the list whose approved link has not happened. @param {{awaits_sso?: boolean}} row */
export const unlinkedTag = (row) => row.awaits_sso && html`<small class="soft detail">${t("consoleLink.unlinked")}</small>`;

/** Like {@link unlinkedTag}, but with the reason, which costs a request. @param {{call: Function, user: string}} props */
export function UnlinkedReason({ call, user }) {
  const { link } = useLink(call, user);
  return html`<small class="detail ${link && obstacleOf(link) ? "badt" : "soft"}">${(link && stateOf(link)) || t("consoleLink.unlinked")}</small>`;
}

/**
 * What an administrator must know before they give a password to a user of single sign-on.
 * @param {{user: string, link: Link, exception: boolean, onToggle: (on: boolean) => void}} props
 */
export function ResetWarning({ user, link, exception, onToggle }) {
  return html`<p class="note warn">${t("consoleLink.needsNoPassword", { user })}</p>
    <${Checkbox} label=${t("consoleLink.makeException")} checked=${exception} onToggle=${onToggle} />
    ${link.exception && !exception && html`<p>${t("consoleLink.endsException")}</p>`}
    <p role="status">${exception ? t("consoleLink.outlastsProvider") : t("consoleLink.endsWithProvider")}</p>`;
}
