import type { Requester } from "./request.js";
/** A group that an identity provider has provisioned through SCIM. */
export interface SCIMGroup {
    /** The group's SCIM ID. */
    id: string;
    /** The group's display name. */
    name: string;
    /** The group's ID at the identity provider. */
    external_id?: string;
    /** The prefix of the identity provider's user IDs. */
    provider: string;
    /** The number of members. */
    members: number;
    /** The conversations that the group is mapped to. */
    mappings: SCIMMapping[];
}
/** A conversation that a SCIM group is mapped to. The counts cover all of the provider's groups that are mapped to it. */
export interface SCIMMapping {
    /** The conversation's ID. */
    conv: string;
    /** The latest changes have not been applied yet. */
    pending?: boolean;
    /** The number of users who were not added because they are banned. */
    banned?: number;
    /** The number of users who were not added because the conversation is full. */
    over_limit?: number;
    /** The only owner has left the groups, but was not removed. */
    last_owner?: boolean;
    /** The member limit, if users are over it. */
    members_max?: number;
}
/** Maps SCIM groups to conversations. Use it as `backend.scim`. */
export declare class SCIM {
    private readonly api;
    constructor(api: Requester);
    /** Yields the SCIM groups whose name contains `text`, oldest first. */
    groups(text?: string): AsyncGenerator<SCIMGroup>;
    /** Keeps the members of a SCIM group in a conversation. `group` is the group's ID or name. The members are added in the background. */
    map(group: string, conv: string): Promise<void>;
    /** Reverses {@link map}. The users whom the mapping added are removed, unless they are in another mapped group. */
    unmap(group: string, conv: string): Promise<void>;
}
