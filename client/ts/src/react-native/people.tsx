// Lists of users.
import { useState, type ReactElement, type ReactNode } from "react";
import { ScrollView, View } from "react-native";
import { useFormat } from "../react/settings.js";
import { useUserLabel } from "../react/use-guests.js";
import { usePeopleSearch, type OfferedPerson } from "../react/use-search.js";
import { ConfiguredAvatar } from "./avatar.js";
import { Field, IconButton, Label, layout, Notice, Touchable } from "./controls.js";

interface RowProps {
  user?: string;
  name: string;
  detail?: string;
  onPress?(this: void): void;
  children?: ReactNode;
}

function GuestLabel({ user }: { user: string }): ReactElement | null {
  const label = useUserLabel(user);
  return label ? <Label size="small" color="muted">{label}</Label> : null;
}

export function PersonRow({ user, name, detail, onPress, children }: RowProps): ReactElement {
  const content = (
    <>
      {!!user && <ConfiguredAvatar user={user} />}
      <Label numberOfLines={1} style={layout.fill}>{name}</Label>
      {!!user && <GuestLabel user={user} />}
      {!!detail && <Label size="small" color="muted" numberOfLines={1} style={{ maxWidth: "50%" }}>{detail}</Label>}
      {children}
    </>
  );
  if (!onPress) return <View style={[layout.item, { paddingVertical: 2 }]}>{content}</View>;
  return <Touchable aria-label={detail ? `${name} ${detail}` : name} style={layout.item} onPress={onPress}>{content}</Touchable>;
}

interface PickerProps {
  picked: OfferedPerson[];
  max?: number;
  /** The users who are not offered. */
  without?: string[];
  onChange(this: void, picked: OfferedPerson[]): void;
}

/** Lets the user find and choose people. */
export function PeoplePicker({ picked, max = Infinity, without = [], onChange }: PickerProps): ReactElement {
  const format = useFormat();
  const [text, setText] = useState("");
  const { people, waiting } = usePeopleSearch(text, [...without, ...picked.map(({ user }) => user)]);
  const pick = (person: OfferedPerson) => {
    onChange([...picked.slice(0, max - 1), person]);
    setText("");
  };
  return (
    <>
      <Field label={format.text("nameOrUsername")} value={text} autoFocus autoCapitalize="none" autoCorrect={false} onChangeText={setText} />
      <ScrollView keyboardShouldPersistTaps="handled" style={layout.fill}>
        {!text && picked.map(({ user, name, handle }) => (
          <PersonRow key={user} user={user} name={name} detail={handle}>
            <IconButton icon="close" label={format.text("removeUser", { name })} onPress={() => onChange(picked.filter((one) => one.user !== user))} />
          </PersonRow>
        ))}
        <Notice text={people.length ? format.text("peopleSuggestions") : !!text.trim() && format.text(waiting ? "searching" : "noPeople")} />
        {people.map((person) => <PersonRow key={person.user} user={person.user} name={person.name} detail={person.handle} onPress={() => pick(person)} />)}
      </ScrollView>
    </>
  );
}
