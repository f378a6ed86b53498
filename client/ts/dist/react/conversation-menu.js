"use client";
import { jsx as _jsx } from "react/jsx-runtime";
import { useEffect, useState } from "react";
import { FormDialog } from "./form-dialog.js";
import { Menu } from "./menu.js";
import { useConversationTitle } from "./names.js";
import { useFormat } from "./settings.js";
import { useConversationActions } from "./use-conversation-actions.js";
import { useTimeline } from "./use-timeline.js";
export function ConversationMenu({ conv, anchor, onRequest, onLeft, onClose }) {
    const [format, { row, info }] = [useFormat(), useTimeline(conv)];
    const title = useConversationTitle(conv, row, info);
    const { muted, archived, setMuted, setArchived, leave } = useConversationActions(conv);
    // The dialog keeps the request, because the permission can end before the server's response arrives.
    const [step, setStep] = useState("menu");
    useEffect(() => void (step === "closed" && onClose()), [step]);
    if (step === "closed")
        return null;
    if (step !== "menu") {
        return (_jsx(FormDialog, { title: format.text("leaveTitle", { title }), action: format.text("leave"), danger: true, request: step.leave, onDone: onLeft, onClose: onClose, children: _jsx("p", { children: format.text(info?.listed ? "leavePublicWarning" : "leaveWarning") }) }));
    }
    return (_jsx(Menu, { anchor: anchor, label: format.text("conversationMenu"), onClose: () => setStep("closed"), items: [
            setMuted && { icon: muted ? "bell" : "mute", label: format.text(muted ? "unmute" : "mute"), run: () => onRequest(() => setMuted(!muted)) },
            setArchived && { icon: "archive", label: format.text(archived ? "unarchive" : "archive"), run: () => onRequest(() => setArchived(!archived)) },
            leave && { icon: "exit", label: format.text("leave"), danger: true, run: () => setStep({ leave }) },
        ] }));
}
