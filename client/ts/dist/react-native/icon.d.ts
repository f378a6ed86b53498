import type { ReactElement } from "react";
declare const icons: {
    add: [number, number, number, number][];
    back: [number, number, number, number][];
    camera: ([number, number, number] | [number, number, number, number])[];
    check: [number, number, number, number][];
    close: [number, number, number, number][];
    down: [number, number, number, number][];
    file: [number, number, number, number][];
    more: [number, number, number][];
    next: [number, number, number, number][];
    poll: [number, number, number, number][];
    search: ([number, number, number] | [number, number, number, number])[];
    send: [number, number, number, number][];
};
export type IconName = keyof typeof icons;
/** An icon, which is mirrored in a right-to-left layout. */
export declare function Icon({ icon, color }: {
    icon: IconName;
    color: string;
}): ReactElement;
export {};
