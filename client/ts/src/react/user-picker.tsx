"use client";
import { useId, useRef, useState, type KeyboardEvent, type ReactElement } from "react";
import { ConfiguredAvatar } from "./configured-avatar.js";
import { IconButton } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { useUserLabel } from "./use-guests.js";
import { usePeopleSearch, type OfferedPerson } from "./use-search.js";

/** The state of a {@link UserPicker}. */
export interface Picked {
  people: OfferedPerson[];
  /** Typed, but not picked yet. A form must not be submitted without that person. */
  text: string;
}

interface UserPickerProps {
  label: string;
  value: Picked;
  max?: number;
  without?: string[];
  onChange(this: void, value: Picked): void;
}

/** Marks a bot or a guest. */
export function UserLabel({ user }: { user: string }): ReactElement | null {
  const label = useUserLabel(user);
  return label ? <small>&nbsp;{label}</small> : null;
}

/** Picks users by name, ID or address. */
export function UserPicker({ label, value: { people, text }, max = Infinity, without = [], onChange }: UserPickerProps): ReactElement {
  const [format, id] = [useFormat(), useId()];
  const input = useRef<HTMLInputElement>(null);
  const [highlighted, highlight] = useState<string>();
  const search = usePeopleSearch(text, [...without, ...people.map(({ user }) => user)]);
  const full = people.length >= max;
  const offered = full ? [] : search.people;
  const at = Math.max(text.trim() ? 0 : -1, offered.findIndex(({ user }) => user === highlighted));
  const unconfirmed = people.filter(({ found }) => !found).map(({ user }) => user).join(", ");
  const change = (next: OfferedPerson[], typed = "") => {
    onChange({ people: next, text: typed });
    highlight(undefined);
    input.current!.focus();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    const { key } = event;
    if (event.nativeEvent.isComposing) return;
    if (key === "ArrowDown") highlight((offered[at + 1] ?? offered[0])?.user);
    else if (key === "ArrowUp") highlight((offered[at - 1] ?? offered.at(-1))?.user);
    else if (key === "Enter" && offered[at]) change([...people, offered[at]]);
    else if (key === "Backspace" && !text && !event.repeat) change(people.slice(0, -1));
    else return;
    event.preventDefault();
  };
  return (
    <div className="chatnode-user-picker">
      <label htmlFor={id}>{label}</label>
      <ul className="chatnode-picked">
        {people.map(({ user, name, found }) => (
          <li key={user}>
            <bdi>{name}</bdi>
            {found && <UserLabel user={user} />}
            <IconButton icon="close" label={format.text("removeUser", { name })} onClick={() => change(people.filter((one) => one.user !== user), text)} />
          </li>
        ))}
      </ul>
      <input
        ref={input} id={id} className="chatnode-input" value={text} readOnly={full} placeholder={format.text("nameOrUsername")} data-autofocus
        role="combobox" aria-expanded={offered.length > 0} aria-controls={`${id}-list`} aria-activedescendant={offered[at] && `${id}-${at}`}
        autoComplete="off" autoCapitalize="none" spellCheck={false} onChange={({ target }) => change(people, target.value)} onKeyDown={onKeyDown}
      />
      <ul className="chatnode-reset" id={`${id}-list`} role="listbox" aria-label={format.text("peopleSuggestions")} hidden={!offered.length}>
        {offered.map((person, i) => (
          <li
            key={person.user} id={`${id}-${i}`} className="chatnode-person" role="option" aria-selected={i === at}
            onClick={() => change([...people, person])}
          >
            {person.found && <ConfiguredAvatar user={person.user} />}
            <bdi>{person.name}</bdi>
            {person.handle !== person.name && <small dir="ltr">{person.handle}</small>}
          </li>
        ))}
      </ul>
      <p className="chatnode-note" role="status">
        {text.trim() && !offered.length && !search.waiting ? format.text("noPeople") : unconfirmed && format.text("namesNotFound", { names: unconfirmed })}
      </p>
    </div>
  );
}
