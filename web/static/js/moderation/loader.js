import { lazy } from "../ui/lazy.js";

/** Renders the export of dialogs.js that the property `part` names, and downloads the module on first use. */
export const Moderation = lazy(() => import("./dialogs.js"));
