import { type AccountPermissions, type Grants } from "../access.js";
/** What rendering on a server assumes. */
export declare const unknownGrants: Grants;
/** Returns what the server's features and the token allow outside of a conversation. */
export declare function useGrants(): AccountPermissions;
