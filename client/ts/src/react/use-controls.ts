"use client";
import { useCallback, useEffect, useRef, useState, useSyncExternalStore } from "react";
import { closePoll, type Poll, type PollOption } from "../controls.js";
import type { ChatError } from "../errors.js";
import { mayClosePoll, optionFields, pollMessage, pressButton, readOwnClick, toggleVote, unsentClick } from "../messages/controls.js";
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
  /** The value of the button that the user has last clicked. */
  clicked?: string;
  /** The value of the button whose click is still in the outbox. */
  sending?: string;
  /** The message's poll, including the user's votes that the server has not confirmed yet. */
  poll?: Poll;
  /** Votes for an option of `poll`, or withdraws the vote. */
  vote?(this: void, option: PollOption): void;
  close?(this: void): Promise<unknown>;
  /** Why the last vote failed. A failed click is in the outbox. */
  error?: ChatError;
}

/** Returns the actions for a message's `buttons` and `poll`. */
export function useControls(conv: string, message: TimelineMessage): Controls {
  const chat = useChat();
  const may = usePermissions(conv);
  const { click, clicked, sending } = useClicks(conv, message);
  const { poll, vote, error } = useVotes(conv, message);
  const open = may.react && !!poll && !poll.closed;
  return {
    poll, clicked, sending, error,
    click: may.reply ? click : undefined,
    vote: open ? vote : undefined,
    close: open && mayClosePoll(chat, message.sender, may.deleteOthers) ? () => closePoll(chat, conv, message.seq) : undefined,
  };
}

function useClicks(conv: string, { seq, buttons, replies }: TimelineMessage) {
  const chat = useChat();
  const [clicked, setClicked] = useState<string>();
  const subscribe = useCallback((changed: () => void) => chat.on("outbox", changed), [chat]);
  const sending = useSyncExternalStore(subscribe, () => unsentClick(chat, conv, seq), () => undefined);
  const mayHaveClicked = !!buttons && replies > 0 && !sending;
  useEffect(() => {
    let current = true;
    if (mayHaveClicked) readOwnClick(chat, conv, seq).then((value) => current && value && setClicked(value), () => {}); // the buttons work without the mark
    return () => void (current = false);
  }, [chat, conv, seq, mayHaveClicked]);
  const click = (button: Button) => void pressButton(chat, conv, seq, button).then((stored) => stored && setClicked(button.value));
  return { click, clicked, sending };
}

interface Toggle {
  option: PollOption;
  /** The message when the server confirmed the vote, which may precede its entry. The message's next version replaces the toggle. */
  confirmedAt?: TimelineMessage;
}

/** Shows votes at once, and sends them in order. */
function useVotes(conv: string, message: TimelineMessage) {
  const chat = useChat();
  const [toggles, setToggles] = useState<Toggle[]>([]);
  const [error, setError] = useState<ChatError>();
  const latest = useRef(message);
  const queue = useRef<Promise<unknown>>(undefined);
  useEffect(() => void (latest.current = message));
  const waiting = toggles.filter(({ confirmedAt = message }) => confirmedAt === message);
  const vote = (option: PollOption) => {
    const next: Toggle = { option };
    setToggles([...waiting, next]);
    setError(undefined);
    queue.current = Promise.resolve(queue.current).then(() => toggleVote(chat, conv, message.seq, option)).then(
      () => (next.confirmedAt = latest.current),
      (failure: ChatError) => {
        setToggles((all) => all.filter((one) => one !== next));
        setError(failure);
      },
    );
  };
  return { poll: message.poll && waiting.reduce(withToggle, message.poll), vote, error };
}

/** Returns a poll after a toggle. It changes nothing if the poll already has the result. */
function withToggle(poll: Poll, { option: toggled }: Toggle): Poll {
  const options = poll.options.map((option) => {
    const own = option.reaction === toggled.reaction ? !toggled.own : option.own && (poll.multiple || toggled.own);
    return { ...option, own, votes: option.votes + Number(own) - Number(option.own) };
  });
  return { ...poll, options };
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
