/** The channel directory: the public channels that any user can join. */
import type { Client } from "./client.js";
import type { Caller } from "./people.js";
import type { Ack } from "./protocol.js";
/** A public channel as the channel directory shows it. */
export interface ListedChannel {
    /** The channel's ID. */
    conv: string;
    /** The display name. */
    title?: string;
    /** The topic or description. */
    topic?: string;
    /** The number of members. */
    member_count: number;
    /** Whether the caller is a member. */
    joined?: boolean;
    /** Whether new accounts are added to the channel. */
    default?: boolean;
    /** Whether the channel is archived. It can be read, but not joined. */
    archived?: boolean;
}
/** One page of the channel directory. */
export interface ChannelPage {
    /** Title matches come before topic matches, and each are ordered by title. */
    channels: ListedChannel[];
    /** The value of `page` for the next page. It is absent on the last page. */
    next?: string;
    /** Whether part of the cluster did not respond, so that channels may be missing. */
    partial?: boolean;
}
/**
 * Lists the channels whose title or topic contains every word of `text`, ignoring case and accents. To preview a channel, read it like
 * any other conversation. With `archived`, it lists the archived channels instead.
 */
export declare function findChannels(caller: Caller, text?: string, { page, limit, archived }?: {
    archived?: boolean | undefined;
    limit?: number | undefined;
    page?: string | undefined;
}): Promise<ChannelPage>;
/** Joins a channel of the directory. Fails with `already_member` if the user is a member. */
export declare function joinChannel(client: Client, conv: string): Promise<Ack>;
