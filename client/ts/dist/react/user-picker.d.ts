import { type ReactElement } from "react";
import { type OfferedPerson } from "./use-search.js";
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
export declare function UserLabel({ user }: {
    user: string;
}): ReactElement | null;
/** Picks users by name, ID or address. */
export declare function UserPicker({ label, value: { people, text }, max, without, onChange }: UserPickerProps): ReactElement;
export {};
