// Searching and joining the public channels of the channel directory.
import { useEffect, useState } from "../ui/view.js";
import { findChannels, joinChannel } from "../../sdk/channels.js";
import { accountMay } from "../../sdk/state/grants.js";
import { errorText, UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";

/** @import { Model } from "../state/model.js" */
/** @import { ListedChannel } from "../../sdk/index.js" */

const typingPause = 120; // ms
export const queryMax = 200; // characters

/**
 * Searches the directory while the user types. The results for the previous text stay until the new ones arrive.
 * @param {Model} model
 * @param {string | null} text null searches nothing
 * @param {number} limit the size of a page
 * @param {boolean} [archived] searches the archived channels instead
 * @returns {{channels: ListedChannel[], waiting: boolean, partial?: boolean, error?: string, more?: () => void, retry: () => void}}
 */
export function useChannels(model, text, limit, archived = false) {
  const [request, setRequest] = useState({ text, archived, page: "" });
  const [result, setResult] = useState({ request: null, channels: [] });
  useEffect(() => {
    if (text !== request.text || archived !== request.archived) setRequest({ text, archived, page: "" });
  }, [text, archived]);
  useEffect(() => {
    if (request.text === null) return;
    let current = true;
    const earlier = request.page ? result.channels : [];
    const search = async () => {
      const page = await findChannels(model.session, request.text, { page: request.page, limit, archived })
        .catch((error) => ({ channels: [], error: errorText(error) }));
      // A channel that was renamed between two pages can be on both.
      const channels = [...new Map([...earlier, ...page.channels].map((channel) => [channel.conv, channel])).values()];
      if (current) setResult({ ...page, channels, request });
    };
    const timer = setTimeout(search, request.text && !request.page ? typingPause : 0);
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [request]);
  const waiting = text !== null && (text !== request.text || result.request !== request);
  return {
    ...result,
    waiting,
    more: result.next && !waiting ? () => setRequest({ text, archived, page: result.next }) : undefined,
    retry: () => setRequest({ text, archived, page: "" }),
  };
}

/** Returns a search that finds nothing if the user cannot browse channels. @param {Model} model @returns {import("./namesake.js").Search} */
export const directorySearch = (model) => async (text, options) =>
  accountMay(model.client).browse ? findChannels(model.session, text, options) : { channels: [] };

/** Joins a channel. It succeeds if the user is already a member. @param {Model} model @param {string} conv */
export async function join(model, conv) {
  await joinChannel(model.client, conv).catch((error) => {
    if (error.code === "not_found") throw new UserError(t("channels.unavailable"));
    if (error.code !== "already_member") throw error;
  });
}
