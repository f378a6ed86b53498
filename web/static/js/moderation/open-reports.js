// The number of open reports, which the chat and the console show to those who can resolve them.
import { count } from "../lib/format.js";

const countedMax = 20;

/**
 * Returns the number as text, such as "3" or "20+", or "" if no report is open.
 * @param {(path: string) => Promise<{reports: unknown[], next?: number}>} get reads a route below /v1/admin/
 * @returns {Promise<string>}
 */
export async function openReports(get) {
  const { reports, next } = await get(`reports?limit=${countedMax}`);
  return reports.length ? `${count(reports.length)}${next ? "+" : ""}` : "";
}
