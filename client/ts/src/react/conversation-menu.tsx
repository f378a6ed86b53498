"use client";
import { useEffect, useState, type ReactElement } from "react";
import { FormDialog } from "./form-dialog.js";
import { Menu } from "./menu.js";
import { useConversationTitle } from "./names.js";
import { useFormat } from "./settings.js";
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

export function ConversationMenu({ conv, anchor, onRequest, onLeft, onClose }: ConversationMenuProps): ReactElement | null {
  const [format, { row, info }] = [useFormat(), useTimeline(conv)];
  const title = useConversationTitle(conv, row, info);
  const { muted, archived, setMuted, setArchived, leave } = useConversationActions(conv);
  // The dialog keeps the request, because the permission can end before the server's response arrives.
  const [step, setStep] = useState<"menu" | "closed" | { leave(this: void): Promise<unknown> }>("menu");
  useEffect(() => void (step === "closed" && onClose()), [step]);
  if (step === "closed") return null;
  if (step !== "menu") {
    return (
      <FormDialog title={format.text("leaveTitle", { title })} action={format.text("leave")} danger request={step.leave} onDone={onLeft} onClose={onClose}>
        <p>{format.text(info?.listed ? "leavePublicWarning" : "leaveWarning")}</p>
      </FormDialog>
    );
  }
  return (
    <Menu
      anchor={anchor} label={format.text("conversationMenu")} onClose={() => setStep("closed")}
      items={[
        setMuted && { icon: muted ? "bell" : "mute", label: format.text(muted ? "unmute" : "mute"), run: () => onRequest(() => setMuted(!muted)) },
        setArchived && { icon: "archive", label: format.text(archived ? "unarchive" : "archive"), run: () => onRequest(() => setArchived(!archived)) },
        leave && { icon: "exit", label: format.text("leave"), danger: true, run: () => setStep({ leave }) },
      ]}
    />
  );
}
