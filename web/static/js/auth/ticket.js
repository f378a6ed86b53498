import { Session } from "../../sdk/index.js";
import { UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { deviceName } from "../lib/device-name.js";

/**
 * Signs in with the single-use ticket of a sign-in link.
 * @param {import("../../sdk/index.js").Nodes} nodes @param {string} ticket @param {import("../../sdk/index.js").Storage} storage
 */
export async function signInWithTicket(nodes, ticket, storage) {
  try {
    return await Session.byTicket(nodes, { ticket, device_name: deviceName() }, storage);
  } catch (error) {
    if (error.code === "unauthenticated") throw new UserError(t("auth.signInLinkExpired"));
    await import("../i18n/error-messages.js").catch(() => {}); // no lazy component has loaded the error messages yet
    throw error;
  }
}

// Opens the link that has waited in this tab while its user signed in at the company.
export function resumeLink() {
  try {
    const hash = sessionStorage.getItem("link");
    sessionStorage.removeItem("link");
    if (hash) location.replace(hash);
  } catch {
    // Where the browser stores nothing, none has waited.
  }
}
