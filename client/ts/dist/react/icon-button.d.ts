import type { ReactElement } from "react";
declare const paths: {
    back: string;
    close: string;
    attach: string;
    send: string;
};
/** A button that shows only an icon. */
export declare function IconButton({ icon, label, onClick }: {
    icon: keyof typeof paths;
    label: string;
    onClick(): void;
}): ReactElement;
export {};
