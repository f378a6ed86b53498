"use client";
import { useState, type ReactElement } from "react";
import { ConfiguredAvatar } from "./configured-avatar.js";
import { Dialog } from "./dialog.js";
import { FormDialog } from "./form-dialog.js";
import { IconButton } from "./icon-button.js";
import { useAuthor } from "./names.js";
import { useFormat } from "./settings.js";
import { useMembers, type MembersView } from "./use-members.js";
import { useTimeline } from "./use-timeline.js";
import { UserLabel, UserPicker, type Picked } from "./user-picker.js";

/** The props of `Members`. */
export interface MembersProps {
  conv: string;
  onClose(this: void): void;
}

export function Members({ conv, onClose }: MembersProps): ReactElement {
  const [format, { info }] = [useFormat(), useTimeline(conv)];
  const [text, setText] = useState("");
  const [adding, setAdding] = useState<Picked>();
  const { members, more, partial, waiting, add, remove, makeOwner } = useMembers(conv, text);
  const label = format.text("searchMembers");
  const note = !members.length ? format.text(waiting ? "loading" : "noMembersFound") : partial && format.text("partialMembers", { number: members.length });
  return (
    <Dialog title={format.text("members")} className="chatnode-finder" onClose={onClose}>
      <div className="chatnode-finder-bar">
        <input
          type="search" className="chatnode-input" value={text} maxLength={200} placeholder={label} aria-label={label}
          onChange={({ target }) => setText(target.value)}
        />
        {add && <button type="button" className="chatnode-button" onClick={() => setAdding({ people: [], text: "" })}>{format.text("addPeople")}</button>}
      </div>
      <ul className="chatnode-reset">{members.map((member) => <Member key={member.user} {...member} remove={remove} makeOwner={makeOwner} />)}</ul>
      <p className="chatnode-note" role="status">{note}</p>
      {more && <button type="button" className="chatnode-link" onClick={more}>{format.text("showMore")}</button>}
      {add && adding && (
        <FormDialog
          title={format.text("addPeople")} action={format.text("add")} disabled={!adding.people.length || !!adding.text.trim()}
          request={() => add(adding.people.map(({ user }) => user))} onClose={() => setAdding(undefined)}
        >
          <UserPicker label={format.text("members")} value={adding} without={info?.members.map(({ user }) => user)} onChange={setAdding} />
        </FormDialog>
      )}
    </Dialog>
  );
}

type MemberProps = MembersView["members"][number] & Pick<MembersView, "remove" | "makeOwner">;

function Member({ user, role, removable, promotable, remove, makeOwner }: MemberProps): ReactElement {
  const [format, name] = [useFormat(), useAuthor(user)];
  const [asking, setAsking] = useState<"remove" | "promote">();
  const close = () => setAsking(undefined);
  return (
    <li className="chatnode-person">
      <ConfiguredAvatar user={user} />
      <bdi>{name}</bdi>
      <UserLabel user={user} />
      {role !== "writer" && role !== "none" && <small>{format.text(role)}</small>}
      {promotable && <IconButton icon="crown" label={format.text("makeUserOwner", { name })} onClick={() => setAsking("promote")} />}
      {removable && <IconButton icon="trash" label={format.text("removeUser", { name })} onClick={() => setAsking("remove")} />}
      {removable && asking === "remove" && (
        <FormDialog title={format.text("removeUserTitle", { name })} action={format.text("remove")} danger request={() => remove(user)} onClose={close} />
      )}
      {asking === "promote" && (
        <FormDialog title={format.text("makeUserOwner", { name })} action={format.text("makeOwner")} request={() => makeOwner(user)} onClose={close}>
          <p className="chatnode-reset">{format.text("ownerWarning")}</p>
        </FormDialog>
      )}
    </li>
  );
}
