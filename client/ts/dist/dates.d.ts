/** Splits a query as the server does, into words, quoted phrases and operators. */
export declare const searchParts: RegExp;
/**
 * Replaces each date in a search query with the timestamp of its start in an IANA time zone, by default the device's. A zone that
 * this runtime does not know is passed to the server instead.
 */
export declare function resolveDates(text: string, zone?: string): {
    text: string;
    zone?: string;
};
