import { type ReactElement } from "react";
import { type ControlsProps, type NewPollProps } from "../react/use-controls.js";
/** The buttons of a message, if the user may reply to it. */
export declare function MessageButtons({ conv, message }: ControlsProps): ReactElement | null;
/** The options of a poll, with their votes. */
export declare function PollOptions({ conv, message }: ControlsProps): ReactElement | null;
/** A sheet that creates a poll. */
export declare function NewPoll({ conv, root, onClose }: NewPollProps): ReactElement;
