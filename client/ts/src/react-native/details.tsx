import { useState, type ReactElement } from "react";
import { FlatList } from "react-native";
import { useConversationTitle, useName } from "../react/names.js";
import { useFormat } from "../react/settings.js";
import { useBlocking } from "../react/use-blocking.js";
import { useConversationActions } from "../react/use-conversation-actions.js";
import { useMembers, type MembersView } from "../react/use-members.js";
import { useRequest } from "../react/use-request.js";
import type { OfferedPerson } from "../react/use-search.js";
import { useTimeline } from "../react/use-timeline.js";
import { Confirmation } from "./confirmation.js";
import { Field, IconButton, MenuItem, Notice, Page, SubmitButton, TextButton } from "./controls.js";
import { PeoplePicker, PersonRow } from "./people.js";
import { Sheet } from "./screen.js";

/** The props of {@link Details}. */
export interface DetailsProps {
  conv: string;
  onClose(this: void): void;
  /** Called after the user has left the conversation. */
  onLeft?(this: void): void;
}

/** The screen on which the user sees the members of a conversation, and mutes, archives or leaves it, or blocks the other user. */
export function Details({ conv, onClose, onLeft = onClose }: DetailsProps): ReactElement {
  const [format, { row, info }, { run, busy, error }] = [useFormat(), useTimeline(conv), useRequest()];
  const { muted, archived, hasMembers, setMuted, setArchived, leave } = useConversationActions(conv);
  const title = useConversationTitle(conv, row, info);
  const [showsMembers, setShowsMembers] = useState(false);
  const [leaving, setLeaving] = useState<typeof leave>(); // kept, because the permission may end before the response arrives
  const warning = format.text(info?.listed ? "leavePublicWarning" : "leaveWarning");
  if (showsMembers && hasMembers) return <Members conv={conv} onClose={() => setShowsMembers(false)} />;
  return (
    <Page title={title} onClose={onClose}>
      {hasMembers && <MenuItem label={format.text("memberCount", { count: info!.member_count })} onPress={() => setShowsMembers(true)} />}
      {setMuted && <MenuItem label={format.text(muted ? "unmute" : "mute")} disabled={busy} onPress={() => run(() => setMuted(!muted))} />}
      {setArchived && <MenuItem label={format.text(archived ? "unarchive" : "archive")} disabled={busy} onPress={() => run(() => setArchived(!archived))} />}
      <BlockItem conv={conv} />
      {leave && <MenuItem color="danger" label={format.text("leave")} onPress={() => setLeaving(() => leave)} />}
      <Notice error text={error && format.error(error)} />
      {leaving && (
        <Sheet title={format.text("leaveTitle", { title })} onClose={() => setLeaving(undefined)}>
          <Confirmation text={warning} action={format.text("leave")} request={leaving} onDone={onLeft} />
        </Sheet>
      )}
    </Page>
  );
}

function BlockItem({ conv }: { conv: string }): ReactElement | null {
  const format = useFormat();
  const { other, blocked, setBlocked } = useBlocking(conv);
  const name = useName(other);
  const { run, busy, error } = useRequest();
  const [asking, setAsking] = useState(false);
  const close = () => setAsking(false);
  if (!setBlocked) return null;
  return (
    <>
      {blocked && <MenuItem label={format.text("unblockUser", { name })} disabled={busy} onPress={() => run(() => setBlocked(false))} />}
      {!blocked && <MenuItem color="danger" label={format.text("blockUser", { name })} onPress={() => setAsking(true)} />}
      <Notice error text={error && format.error(error)} />
      {asking && (
        <Sheet title={format.text("blockTitle", { name })} onClose={close}>
          <Confirmation text={format.text("blockExplanation")} action={format.text("block")} request={() => setBlocked(true)} onDone={close} />
        </Sheet>
      )}
    </>
  );
}

function Members({ conv, onClose }: DetailsProps): ReactElement {
  const [format, { info }, { run, busy, error }] = [useFormat(), useTimeline(conv), useRequest()];
  const [text, setText] = useState("");
  const [picked, setPicked] = useState<OfferedPerson[]>();
  const { members, more, partial, waiting, add, remove, makeOwner } = useMembers(conv, text);
  if (picked && add) {
    const done = () => setPicked(undefined);
    return (
      <Page title={format.text("addPeople")} onClose={done}>
        <PeoplePicker picked={picked} without={info?.members.map(({ user }) => user)} onChange={setPicked} />
        <Notice error text={error && format.error(error)} />
        <SubmitButton label={format.text("add")} disabled={busy || !picked.length} onPress={() => run(() => add(picked.map(({ user }) => user)), done)} />
      </Page>
    );
  }
  const note = members.length ? partial && format.text("partialMembers", { number: members.length }) : format.text(waiting ? "loading" : "noMembersFound");
  return (
    <Page title={format.text("members")} onClose={onClose}>
      <Field label={format.text("searchMembers")} value={text} autoCapitalize="none" onChangeText={setText} />
      <FlatList
        data={members} keyExtractor={({ user }) => user} keyboardShouldPersistTaps="handled"
        renderItem={({ item }) => <Member {...item} remove={remove} makeOwner={makeOwner} />}
        ListFooterComponent={more ? <MenuItem color="accent" label={format.text("showMore")} onPress={more} /> : <Notice text={note} />}
      />
      {add && <SubmitButton label={format.text("addPeople")} onPress={() => setPicked([])} />}
    </Page>
  );
}

type MemberProps = MembersView["members"][number] & Pick<MembersView, "remove" | "makeOwner">;

function Member({ user, role, removable, promotable, remove, makeOwner }: MemberProps): ReactElement {
  const [format, name] = [useFormat(), useName(user)];
  const [asking, setAsking] = useState<"remove" | "promote">();
  const close = () => setAsking(undefined);
  return (
    <PersonRow user={user} name={name} detail={role === "owner" || role === "admin" || role === "reader" ? format.text(role) : ""}>
      {promotable && <TextButton label={format.text("makeOwner")} onPress={() => setAsking("promote")} />}
      {removable && <IconButton icon="close" label={format.text("removeUser", { name })} onPress={() => setAsking("remove")} />}
      {asking === "remove" && (
        <Sheet title={format.text("removeUserTitle", { name })} onClose={close}>
          <Confirmation action={format.text("remove")} request={() => remove(user)} onDone={close} />
        </Sheet>
      )}
      {asking === "promote" && (
        <Sheet title={format.text("makeUserOwner", { name })} onClose={close}>
          <Confirmation text={format.text("ownerWarning")} action={format.text("makeOwner")} request={() => makeOwner(user)} onDone={close} />
        </Sheet>
      )}
    </PersonRow>
  );
}
