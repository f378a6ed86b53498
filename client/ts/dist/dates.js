/** Splits a query as the server does, into words, quoted phrases and operators. */
export const searchParts = /-?(?:(?:in|from):[#~@]?)?["“”„‟«»「」『』][^"“”„‟«»「」『』]*.?|\S+/gi;
const dated = /^(before|after):(\d{4})(?:-(\d\d)(?:-(\d\d))?)?$/i;
const day = 86_400_000;
/**
 * Replaces each date in a search query with the timestamp of its start in an IANA time zone, by default the device's. A zone that
 * this runtime does not know is passed to the server instead.
 */
export function resolveDates(text, zone) {
    let calendar;
    try {
        calendar = new Intl.DateTimeFormat("en-US", zone ? { timeZone: zone } : {});
    }
    catch {
        return { text, zone: zone ?? "" };
    }
    const resolve = (part) => {
        const [, name, year, month = "01", date = "01"] = dated.exec(part) ?? [];
        const midnight = new Date(`${year}-${month}-${date}`);
        if (!name || midnight.getUTCDate() !== Number(date))
            return part;
        return `${name}:${startOfDay(midnight.getTime(), calendar).toISOString().replace(".000", "")}`;
    };
    return { text: text.replace(searchParts, resolve) };
}
/**
 * Finds the first instant of a day, given as its midnight in UTC. It uses a binary search because some zones skip or
 * repeat midnight.
 */
function startOfDay(midnight, calendar) {
    let [before, within] = [midnight - day, midnight + day];
    while (within - before > 1) {
        const middle = Math.floor((before + within) / 2);
        const parts = calendar.formatToParts(middle);
        const shown = (type) => Number(parts.find((part) => part.type === type)?.value);
        if (Date.UTC(shown("year"), shown("month") - 1, shown("day")) < midnight)
            before = middle;
        else
            within = middle;
    }
    return new Date(within);
}
