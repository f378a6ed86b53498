import type { ReactElement } from "react";
import type { TrayProps } from "./tray.js";
export declare function TrayFiles({ conv, root }: TrayProps): ReactElement;
