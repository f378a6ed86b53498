"use client";
// Buttons and polls, which load when a conversation first has one.
import { lazyPart } from "./lazy.js";
/** The buttons of a message, if the user may reply to it. */
export const MessageButtons = /* @__PURE__ */ lazyPart(async () => (await import("./controls.js")).MessageButtons);
/** The options of a poll, with their votes. */
export const PollOptions = /* @__PURE__ */ lazyPart(async () => (await import("./controls.js")).PollOptions);
/** A dialog that creates a poll. */
export const NewPoll = /* @__PURE__ */ lazyPart(async () => (await import("./controls.js")).NewPoll);
