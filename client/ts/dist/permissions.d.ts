/** The settings that say what the members of a conversation may do. */
export type PermissionName = "post" | "invite" | "everyone" | "pin_messages" | "set_topic";
