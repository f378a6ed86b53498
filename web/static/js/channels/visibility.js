import { t } from "../i18n/translate.js";

// A lock alone is reserved for end-to-end encryption.
const lockedHash = "M3 8h5.5M2 13h13M7 3.5 5 17.5M11.6 12l-.8 5.5M12 5.5h6v4h-6zM13.3 5.5V4a1.7 1.7 0 0 1 3.4 0v1.5";

/**
 * Returns the icon and the label for a public or private channel, as properties of an `Icon`. Returns nothing for other conversations, and
 * while it is unknown, because a public channel must never be shown as private.
 * @param {import("../state/model.js").Model} model @param {import("../state/room.js").Room} room
 */
export function visibilityOf(model, { row, info }) {
  const inRow = row.open || (row.kind && row.role !== "none" && model.loaded && model.client.known);
  const { kind, open } = (inRow ? row : info) ?? {};
  if (kind === "channel") return open ? { name: "hash", label: t("details.publicChannel") } : { name: lockedHash, label: t("details.privateChannel") };
}
