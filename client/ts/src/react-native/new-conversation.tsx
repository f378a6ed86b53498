import { useState, type ReactElement } from "react";
import { groupMembersMax, startConversation } from "../conversations.js";
import type { FeedRow } from "../protocol.js";
import { useChat } from "../react/provider.js";
import { useFormat } from "../react/settings.js";
import { useGrants } from "../react/use-grants.js";
import { useRequest } from "../react/use-request.js";
import type { OfferedPerson } from "../react/use-search.js";
import { RetryKey } from "../retry-key.js";
import { Field, Notice, Page, SubmitButton } from "./controls.js";
import { PeoplePicker } from "./people.js";

/** The props of {@link NewConversation}. */
export interface NewConversationProps {
  /** Known conversations. One that has no title and the chosen members is opened instead of a new one. */
  rows?: readonly FeedRow[];
  onSelect(this: void, conv: string): void;
  onClose(this: void): void;
}

/** The screen that starts a direct or group conversation. */
export function NewConversation({ rows = [], onSelect, onClose }: NewConversationProps): ReactElement {
  const [chat, format, { createGroup, createDirect }, { run, busy, error }] = [useChat(), useFormat(), useGrants(), useRequest()];
  const [picked, setPicked] = useState<OfferedPerson[]>([]);
  const [name, setName] = useState("");
  const [users, title] = [picked.map(({ user }) => user), name.trim()];
  const empty = !users.length && !title;
  const group = users.length > 1 || !!title || !createDirect;
  const [retryKey] = useState(() => new RetryKey());
  const existing = rows.filter(({ role }) => role !== "reader");
  const start = () => startConversation(chat, { users, existing, id: retryKey.of([users, title]), ...(group && { kind: "group", title }) });
  return (
    <Page title={format.text("newConversation")} onClose={onClose}>
      <PeoplePicker picked={picked} max={createGroup ? groupMembersMax - 1 : 1} onChange={setPicked} />
      {createGroup && <Field label={format.text("optionalName")} value={name} maxLength={80} onChangeText={setName} />}
      <Notice error text={error && format.error(error)} />
      <SubmitButton label={format.text(group ? "createGroup" : "startDirect")} disabled={busy || empty} onPress={() => run(start, onSelect)} />
    </Page>
  );
}
