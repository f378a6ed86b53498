import { t } from "../i18n/translate.js";

// The lock is reserved for end-to-end encryption.
const crossedEye = "M3 10c3.5-6 10.5-6 14 0-3.5 6-10.5 6-14 0zM4 4l12 12";

/**
 * Returns the icon and the label for a public or private channel, as properties of an `Icon`. Returns nothing for other conversations, and
 * while it is unknown, because a public channel must never be shown as private.
 * @param {import("../state/model.js").Model} model @param {import("../state/room.js").Room} room
 */
export function visibilityOf(model, { row, info }) {
  const inRow = row.open || (row.kind && row.role !== "none" && model.loaded && model.has("last_message"));
  const { kind, open } = (inRow ? row : info) ?? {};
  if (kind === "channel") return open ? { name: "hash", label: t("details.publicChannel") } : { name: crossedEye, label: t("details.privateChannel") };
}
