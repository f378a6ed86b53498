/** Address verification, password reset and emailed invitations. These require the server feature `email`. */
import type { Client } from "./client.js";
import { Nodes } from "./nodes.js";
import type { Role } from "./protocol.js";
import type { Session } from "./session.js";
type Caller = Pick<Session, "http">;
/** One of a user's email addresses. */
export interface EmailAddress {
    /** The address, in lowercase. */
    address: string;
    /** Whether the user or an identity provider has verified it. */
    verified: boolean;
    /** Notices go to this address. */
    primary?: boolean;
    /** The address comes from an identity provider, and cannot be removed. */
    managed?: boolean;
}
/** The recipient of an email. */
export interface Recipient {
    /** The email address. */
    to: string;
    /** The language of the email, unless the recipient's account has one. */
    locale?: string;
}
/** What an emailed link is for. */
export interface EmailLink {
    /** The account that the link changes. */
    user: string;
    /** The address to which the link was sent. */
    address: string;
}
/** Returns the caller's addresses, and whether {@link verifyEmail} needs the password. */
export declare function emailAddresses(session: Caller): Promise<{
    addresses: EmailAddress[];
    password_required: boolean;
}>;
/** Adds an address to the caller's account, and sends it a verification link. */
export declare function verifyEmail(session: Caller, request: Recipient & {
    password?: string;
}): Promise<void>;
/** Verifies an address of the caller with the emailed link or its token. */
export declare function confirmEmail(session: Caller, token: string): Promise<EmailLink>;
/** Removes an address from the caller's account, which invalidates the links that were sent to it. */
export declare function removeEmail(session: Caller, address: string): Promise<void>;
/** Asks for a password link, which {@link Session.byTicket} redeems. It succeeds whether or not an account has verified the address. */
export declare function requestPasswordReset(node: string | Nodes, recipient: Recipient): Promise<void>;
/** Describes an emailed verification or password link without using it. Rejects with `not_found` if the link is no longer valid. */
export declare function previewEmailLink(node: string | Nodes, token: string): Promise<EmailLink>;
/** Creates a single-use invitation to a conversation, and sends it. Revokes the invitation if sending fails. */
export declare function inviteByEmail(client: Pick<Client, "invite">, session: Caller, conv: string, options: Recipient & {
    role?: Role;
    guest?: boolean;
}): Promise<void>;
export {};
