import type { ButtonHTMLAttributes, ReactElement } from "react";
declare const paths: {
    block?: string | undefined;
    poll?: string | undefined;
    archive: string;
    at: string;
    attach: string;
    back: string;
    bell: string;
    check: string;
    close: string;
    compose: string;
    copy: string;
    crown: string;
    download: string;
    edit: string;
    exit: string;
    file: string;
    flag: string;
    link: string;
    lock: string;
    mic: string;
    more: string;
    mute: string;
    next: string;
    pause: string;
    pin: string;
    play: string;
    reply: string;
    search: string;
    send: string;
    smile: string;
    stop: string;
    thread: string;
    trash: string;
    users: string;
};
/** The name of an icon. */
export type IconName = keyof typeof paths;
/** An icon. Screen readers skip it unless it has a label. */
export declare function Icon({ icon, label }: {
    icon: IconName;
    label?: string;
}): ReactElement;
/** A button that shows only an icon. */
export declare function IconButton({ icon, label, ...button }: {
    icon: IconName;
    label: string;
} & ButtonHTMLAttributes<HTMLButtonElement>): ReactElement;
export {};
