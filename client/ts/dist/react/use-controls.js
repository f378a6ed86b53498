"use client";
import { useState } from "react";
import { closePoll } from "../controls.js";
import { optionFields, pollMessage, pressButton, toggleVote } from "../messages/controls.js";
import { destinationOf } from "../names.js";
import { useChat } from "./provider.js";
import { usePermissions } from "./use-permissions.js";
/** Returns the actions for a message's `buttons` and `poll`. */
export function useControls(conv, { seq, sender, poll }) {
    const chat = useChat();
    const may = usePermissions(conv);
    const [state, setState] = useState({});
    const open = may.react && !!poll && !poll.closed;
    return {
        ...state,
        click: may.reply ? (button) => void pressButton(chat, conv, seq, button).then((stored) => stored && setState({ clicked: button.value })) : undefined,
        vote: open ? (option) => void toggleVote(chat, conv, seq, option).then(() => setState({}), (error) => setState({ error })) : undefined,
        close: open && sender === chat.user ? () => closePoll(chat, conv, seq) : undefined,
    };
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
