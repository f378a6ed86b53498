"use client";
import { useEffect, useState, type ReactElement } from "react";
import { FormDialog } from "./form-dialog.js";
import { Menu } from "./menu.js";
import { useConversationTitle, useName } from "./names.js";
import { useFormat } from "./settings.js";
import { useBlocking } from "./use-blocking.js";
import { useConversationActions } from "./use-conversation-actions.js";
import { useTimeline } from "./use-timeline.js";

/** The props of `ConversationMenu`. */
export interface ConversationMenuProps {
  conv: string;
  /** The button that opened the menu. */
  anchor: Element;
  /** Runs a request that outlasts the menu, and shows its error. */
  onRequest(this: void, request: () => Promise<unknown>): void;
  /** Called after the user has left the conversation. */
  onLeft?(this: void): void;
  onClose(this: void): void;
}

/** An action that the user must confirm. */
interface Question {
  title: string;
  warning: string;
  action: string;
  request(this: void): Promise<unknown>;
  onDone?(this: void): void;
}

export function ConversationMenu({ conv, anchor, onRequest, onLeft, onClose }: ConversationMenuProps): ReactElement | null {
  const [format, { row, info }] = [useFormat(), useTimeline(conv)];
  const title = useConversationTitle(conv, row, info);
  const { muted, archived, setMuted, setArchived, leave } = useConversationActions(conv);
  const { other, blocked, setBlocked } = useBlocking(conv);
  const name = useName(other);
  // The dialog keeps the request, because the permission can end before the server's response arrives.
  const [step, setStep] = useState<"menu" | "closed" | Question>("menu");
  useEffect(() => void (step === "closed" && onClose()), [step]);
  if (step === "closed") return null;
  if (step !== "menu") {
    const { warning, ...dialog } = step;
    return <FormDialog {...dialog} danger onClose={onClose}><p className="chatnode-reset">{warning}</p></FormDialog>;
  }
  const blocking: Question = {
    title: format.text("blockTitle", { name }), action: format.text("block"), warning: format.text("blockExplanation"), request: () => setBlocked!(true),
  };
  const leaving: Question = {
    title: format.text("leaveTitle", { title }), action: format.text("leave"), warning: format.text(info?.listed ? "leavePublicWarning" : "leaveWarning"),
    request: leave!, onDone: onLeft,
  };
  return (
    <Menu
      anchor={anchor} label={format.text("conversationMenu")} onClose={() => setStep("closed")}
      items={[
        setMuted && { icon: muted ? "bell" : "mute", label: format.text(muted ? "unmute" : "mute"), run: () => onRequest(() => setMuted(!muted)) },
        setArchived && { icon: "archive", label: format.text(archived ? "unarchive" : "archive"), run: () => onRequest(() => setArchived(!archived)) },
        setBlocked && blocked && { icon: "block", label: format.text("unblockUser", { name }), run: () => onRequest(() => setBlocked(false)) },
        setBlocked && !blocked && { icon: "block", label: format.text("blockUser", { name }), danger: true, run: () => setStep(blocking) },
        leave && { icon: "exit", label: format.text("leave"), danger: true, run: () => setStep(leaving) },
      ]}
    />
  );
}
