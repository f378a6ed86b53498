"use client";
import { useState, type ReactElement } from "react";
import { groupMembersMax, startConversation } from "../conversations.js";
import type { FeedRow } from "../protocol.js";
import { RetryKey } from "../retry-key.js";
import { FormDialog } from "./form-dialog.js";
import { useChat } from "./provider.js";
import { useFormat } from "./settings.js";
import { useGrants } from "./use-grants.js";
import { UserPicker, type Picked } from "./user-picker.js";

/** The props of `NewConversation`. */
export interface NewConversationProps {
  /** Known conversations. One that has no title and the chosen members is opened instead of a new one. */
  rows?: readonly FeedRow[];
  onSelect(this: void, conv: string): void;
  onClose(this: void): void;
}

export function NewConversation({ rows = [], onSelect, onClose }: NewConversationProps): ReactElement {
  const [chat, format, { createGroup, createDirect }] = [useChat(), useFormat(), useGrants()];
  const [picked, setPicked] = useState<Picked>({ people: [], text: "" });
  const [name, setName] = useState("");
  const [users, title] = [picked.people.map(({ user }) => user), name.trim()];
  const group = users.length > 1 || !!title || !createDirect;
  const [retryKey] = useState(() => new RetryKey());
  const existing = rows.filter(({ role }) => role !== "reader");
  const request = () => startConversation(chat, { users, existing, id: retryKey.of([users, title]), ...(group && { kind: "group", title }) });
  return (
    <FormDialog
      title={format.text("newConversation")} action={format.text(group ? "createGroup" : "startDirect")}
      disabled={(!users.length && !title) || !!picked.text.trim()} request={request} onDone={onSelect} onClose={onClose}
    >
      <UserPicker label={format.text("recipients")} value={picked} max={createGroup ? groupMembersMax - 1 : 1} onChange={setPicked} />
      {createGroup && (
        <label>
          {format.text("optionalName")}
          <input className="chatnode-input" name="title" value={name} maxLength={80} autoComplete="off" onChange={({ target }) => setName(target.value)} />
        </label>
      )}
    </FormDialog>
  );
}
