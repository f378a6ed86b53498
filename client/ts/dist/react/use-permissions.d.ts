import { type Permissions } from "../access.js";
/** Returns what the user may do in a conversation, and loads its timeline. The result is the same object until a permission changes. */
export declare function usePermissions(conv: string): Permissions;
