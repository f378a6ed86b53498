// Connects the menus and the composer to the custom and favorite emoji of the signed-in user.
import { html } from "../ui/view.js";
import { customEmojiOf } from "../../sdk/emoji/custom.js";
import { defaultFavorites, favoritesOf } from "../../sdk/emoji/favorites.js";
import { Files } from "../../sdk/files.js";
import { isPrivate } from "../../sdk/index.js";
import { Images } from "../../sdk/messages/images.js";
import { EmojiImage } from "./images.js";

/** @typedef {ReturnType<typeof withViews>} CustomEmoji */

/** @type {import("../state/model.js").Model | undefined} */
let signedIn;

const openConversation = () => location.pathname.split("/")[2]?.replace(/%7e/gi, "~") ?? "";

/** Returns the custom emoji if they can be used in a conversation. The server must not learn which ones are used in an encrypted one. */
export const usableEmoji = (conv = openConversation()) => (conv && !isPrivate(conv) ? signedIn?.emoji : undefined);

export const favorites = () => (signedIn ? favoritesOf(signedIn.client).list() : defaultFavorites);

/** @param {string} sign */
export const countPick = (sign, conv = openConversation()) => signedIn && conv && favoritesOf(signedIn.client).count(sign, conv);

/** @param {import("../../sdk/emoji/custom.js").CustomEmoji} emoji @param {Images} images */
const withViews = (emoji, images) => ({
  all: () => emoji.all(),
  rangesIn: (/** @type {string} */ text) => emoji.rangesIn(text).map((mark) => ({ ...mark, view: html`<${EmojiImage} images=${images} ...${mark} />` })),
});

/** Gives the model its `emoji`, and synchronizes the favorites until the returned function is called. @param {import("../state/model.js").Model} model */
export function startEmoji(model) {
  const { client, people } = model;
  const [emoji, images] = [customEmojiOf(client), new Images(new Files(model.nodes, { session: model.session }))];
  const stops = [emoji.subscribe(() => people.redraw()), favoritesOf(client).sync(), () => images.close()];
  signedIn = Object.assign(model, { emoji: withViews(emoji, images) });
  people.redraw(); // which redraws all messages
  return () => {
    for (const stop of stops) stop();
    signedIn = undefined;
  };
}
