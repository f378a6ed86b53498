import { type ReactElement, type ReactNode } from "react";
import type { FileSource } from "../blob.js";
/** A place to open. */
export interface Destination {
    conv: string;
    /** The first message of a thread, or 0 for the conversation itself. */
    root?: number;
    /** The message to scroll to. The default is the first unread one. */
    seq?: number;
}
/** The functions that React Native lacks. A control is hidden if its function is missing. */
export interface Device {
    /** Lets the user choose photos or other files. It returns none if the user cancels. */
    pickPhotos?(this: void): Promise<FileSource[]>;
    /** Like `pickPhotos`, with the camera. */
    takePhoto?(this: void): Promise<FileSource[]>;
    /** Like `pickPhotos`, for documents. */
    pickFiles?(this: void): Promise<FileSource[]>;
    /** Puts a text on the clipboard. */
    copy?(this: void, text: string): unknown;
    /** Where a tapped notification or link leads. `Chat` opens each object once. */
    destination?: Destination;
}
/** Supplies the phone's functions in an app without Expo, or replaces some of those of `ExpoChatProvider`. */
export declare function DeviceProvider({ children, ...own }: Device & {
    children?: ReactNode;
}): ReactElement;
export declare const useDevice: () => Device;
export declare const deviceLocale: () => string;
/** False for a screen that stays mounted behind another one. */
export declare const FocusContext: import("react").Context<boolean>;
/** Returns whether the user can see the component: its screen is in front, and the app is active. */
export declare function useVisible(): boolean;
/** Handles Android's back button while the component's screen is in front. */
export declare function useBackButton(onBack: (() => void) | undefined): void;
