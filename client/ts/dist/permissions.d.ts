/** The permissions, newest first, each with the server feature and the feature level that it requires. */
export declare const permissions: readonly [readonly ["set_topic", "member_permissions", 6], readonly ["pin_messages", "member_permissions", 6], readonly ["everyone", "channels", 4], readonly ["invite", "channels", 4], readonly ["post", "permissions", 4]];
export type PermissionName = (typeof permissions)[number][0];
