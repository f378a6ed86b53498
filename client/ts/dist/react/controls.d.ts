import { type ReactElement } from "react";
import { type ControlsProps, type NewPollProps } from "./use-controls.js";
export declare function MessageButtons({ conv, message }: ControlsProps): ReactElement | null;
export declare function PollOptions({ conv, message }: ControlsProps): ReactElement | null;
export declare function NewPoll({ conv, root, onClose }: NewPollProps): ReactElement;
