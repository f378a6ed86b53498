const format = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "short" });

/** Formats the time at which a restriction or an invite link expires. @param {number} ms */
export const deadline = (ms) => format.format(ms);
