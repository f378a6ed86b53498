"use client";
import { useState } from "react";
import { closePoll, type PollOption } from "../controls.js";
import type { ChatError } from "../errors.js";
import { optionFields, pollMessage, pressButton, toggleVote } from "../messages/controls.js";
import { destinationOf } from "../names.js";
import type { Button } from "../protocol.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { useChat } from "./provider.js";
import { usePermissions } from "./use-permissions.js";

/** The props of `MessageButtons` and `PollOptions`. */
export interface ControlsProps {
  conv: string;
  message: TimelineMessage;
}

/** What the user can do with the buttons or the poll of a message. Each function is set only if the user may call it. */
export interface Controls {
  click?(this: void, button: Button): void;
  /** The value of the button that the user has last clicked here. */
  clicked?: string;
  /** Votes for an option, or withdraws the vote. */
  vote?(this: void, option: PollOption): void;
  close?(this: void): Promise<unknown>;
  /** Why the last vote failed. A failed click is in the outbox. */
  error?: ChatError;
}

/** Returns the actions for a message's `buttons` and `poll`. */
export function useControls(conv: string, { seq, sender, poll }: TimelineMessage): Controls {
  const chat = useChat();
  const may = usePermissions(conv);
  const [state, setState] = useState<Pick<Controls, "clicked" | "error">>({});
  const open = may.react && !!poll && !poll.closed;
  return {
    ...state,
    click: may.reply ? (button) => void pressButton(chat, conv, seq, button).then((stored) => stored && setState({ clicked: button.value })) : undefined,
    vote: open ? (option) => void toggleVote(chat, conv, seq, option).then(() => setState({}), (error: ChatError) => setState({ error })) : undefined,
    close: open && sender === chat.user ? () => closePoll(chat, conv, seq) : undefined,
  };
}

/** The props of `NewPoll`. */
export interface NewPollProps {
  conv: string;
  /** Sends the poll to the thread that starts at this message. */
  root?: number;
  onClose(this: void): void;
}

/** The state of the form for a new poll. */
export interface PollForm {
  question: string;
  setQuestion(this: void, text: string): void;
  options: string[];
  setOption(this: void, index: number, text: string): void;
  multiple: boolean;
  setMultiple(this: void, multiple: boolean): void;
  /** Puts the poll into the outbox. It is set once the form is complete. */
  send?(this: void): void;
}

export function usePollForm(conv: string, root = 0): PollForm {
  const chat = useChat();
  const [question, setQuestion] = useState("");
  const [typed, setTyped] = useState<string[]>([]);
  const [multiple, setMultiple] = useState(false);
  const options = optionFields(typed);
  const message = pollMessage(question, options, multiple);
  const place = { ...destinationOf(conv, chat.user), ...(root > 0 && { target: root, only: "thread" as const }) };
  return {
    question, setQuestion, options, multiple, setMultiple,
    setOption: (index, text) => setTyped(options.map((old, i) => (i === index ? text : old))),
    send: message && (() => void chat.send({ ...place, ...message }).catch(() => {})), // the outbox reports a failure
  };
}
