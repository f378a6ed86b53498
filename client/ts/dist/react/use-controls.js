"use client";
import { useCallback, useEffect, useRef, useState, useSyncExternalStore } from "react";
import { closePoll } from "../controls.js";
import { mayClosePoll, optionFields, pollMessage, pressButton, readOwnClick, toggleVote, unsentClick } from "../messages/controls.js";
import { destinationOf } from "../names.js";
import { useChat } from "./provider.js";
import { usePermissions } from "./use-permissions.js";
/** Returns the actions for a message's `buttons` and `poll`. */
export function useControls(conv, message) {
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
function useClicks(conv, { seq, buttons, replies }) {
    const chat = useChat();
    const [clicked, setClicked] = useState();
    const subscribe = useCallback((changed) => chat.on("outbox", changed), [chat]);
    const sending = useSyncExternalStore(subscribe, () => unsentClick(chat, conv, seq), () => undefined);
    const mayHaveClicked = !!buttons && replies > 0 && !sending;
    useEffect(() => {
        let current = true;
        if (mayHaveClicked)
            readOwnClick(chat, conv, seq).then((value) => current && value && setClicked(value), () => { }); // the buttons work without the mark
        return () => void (current = false);
    }, [chat, conv, seq, mayHaveClicked]);
    const click = (button) => void pressButton(chat, conv, seq, button).then((stored) => stored && setClicked(button.value));
    return { click, clicked, sending };
}
/** Shows votes at once, and sends them in order. */
function useVotes(conv, message) {
    const chat = useChat();
    const [toggles, setToggles] = useState([]);
    const [error, setError] = useState();
    const latest = useRef(message);
    const queue = useRef(undefined);
    useEffect(() => void (latest.current = message));
    const waiting = toggles.filter(({ confirmedAt = message }) => confirmedAt === message);
    const vote = (option) => {
        const next = { option };
        setToggles([...waiting, next]);
        setError(undefined);
        queue.current = Promise.resolve(queue.current).then(() => toggleVote(chat, conv, message.seq, option)).then(() => (next.confirmedAt = latest.current), (failure) => {
            setToggles((all) => all.filter((one) => one !== next));
            setError(failure);
        });
    };
    return { poll: message.poll && waiting.reduce(withToggle, message.poll), vote, error };
}
/** Returns a poll after a toggle. It changes nothing if the poll already has the result. */
function withToggle(poll, { option: toggled }) {
    const options = poll.options.map((option) => {
        const own = option.reaction === toggled.reaction ? !toggled.own : option.own && (poll.multiple || toggled.own);
        return { ...option, own, votes: option.votes + Number(own) - Number(option.own) };
    });
    return { ...poll, options };
}
export function usePollForm(conv, root = 0) {
    const chat = useChat();
    const [question, setQuestion] = useState("");
    const [typed, setTyped] = useState([]);
    const [multiple, setMultiple] = useState(false);
    const options = optionFields(typed);
    const message = pollMessage(question, options, multiple);
    const place = { ...destinationOf(conv, chat.user), ...(root > 0 && { target: root, only: "thread" }) };
    return {
        question, setQuestion, options, multiple, setMultiple,
        setOption: (index, text) => setTyped(options.map((old, i) => (i === index ? text : old))),
        send: message && (() => void chat.send({ ...place, ...message }).catch(() => { })), // the outbox reports a failure
    };
}
