import type { PermissionName } from "../permissions.js";
import type { Attachment } from "../protocol.js";
import { type Requester } from "./request.js";
/** A placeholder account for a person whose history is imported. */
export interface ImportAccount {
    /** The user's ID. */
    user: string;
    /** Identifies the person in the other system, so that a later request recognizes the account. */
    origin: string;
    /** The display name. */
    name?: string;
    /** Whether the account is disabled. */
    disabled?: boolean;
    /** The email address. */
    email?: string;
    /** When this description was true, in Unix milliseconds. An older one than the last changes nothing. */
    as_of?: number;
    /** Whether the user is a guest. */
    guest?: boolean;
    /** The description is current, whatever its time. */
    latest?: boolean;
    /** Only record that the origin also identifies this existing user. */
    alias?: boolean;
    /** Lets incoming webhooks mention the user by this ID, unless another user already has it. */
    slack_id?: string;
    /** The profile picture in base64, with an ID that changes whenever the image does. A dry run may omit the image. */
    picture?: {
        id: string;
        image?: string;
    };
}
/** The outcome for one {@link ImportAccount}. */
export interface ImportAccountState {
    /** The user's ID. */
    user: string;
    /** `taken` means that the name belongs to another account, which may be someone else's. */
    status: "available" | "imported" | "taken" | "deleted";
    /** The account is waiting for its first password. */
    claimable?: boolean;
    /** With `imported`: whether the account is disabled. */
    disabled?: boolean;
    /** With `deleted`: whether the deleted account was imported for this person, if that is known. */
    same_origin?: boolean;
    /** In a dry run: another account that has the email address, and may belong to the same person. */
    email_owner?: string;
    /** Whether `email_owner` has verified the address. */
    email_verified?: boolean;
    /** What became of the values that differ from those of the last import. If the request had a `picture`, so may this object. */
    changes?: Partial<Record<"name" | "email" | "disabled", ImportOutcome>>;
}
/** The result for one value of an {@link ImportAccount}. */
export type ImportOutcome = "updated" | "kept" | "outdated" | "unverified" | "in_use" | "malformed" | "protected" | "unsupported";
/** An account that an import has created or used. */
export interface ImportedAccount {
    /** The user ID. */
    user: string;
    /** The origin with which the account was created. */
    origin?: string;
    /** For each alias, and for the origin of a deleted account: `import:` and its SHA-256 in hexadecimal. */
    aliases?: string[];
    /** The display name. */
    name?: string;
    /** The imported address, if the account still has it. */
    email?: string;
    /** An import has described the account. Imports by releases before 0.5.0 did not record that. */
    tracked?: boolean;
    /** The account is waiting for its first password. */
    claimable?: boolean;
    /** The account has been deleted. */
    deleted?: boolean;
    /** The last imported value of `guest`. */
    guest?: boolean;
    /** An import has disabled the account, and no one has claimed it. */
    dormant?: boolean;
}
/** A new password link of an imported account. */
export interface PasswordLink {
    /** Sets the password within one day. Omitted if the account cannot be claimed. */
    ticket?: string;
    /** Earlier links remain valid. */
    tickets_kept?: boolean;
    /** Why this recipient got no email. */
    not_emailed?: string;
}
/** One event in an imported history. docs/reference/import-api.md lists the fields of each type. */
export interface ImportEntry {
    /** The kind of event. */
    type: "create" | "members" | "settings" | "message" | "react" | "erase" | "pin";
    /** The original time in Unix milliseconds. It must not be in the future, or decrease except in an extension. */
    time: number;
    /** The original author. */
    sender: string;
    /** The sequence number of the message that the entry refers to. */
    target?: number;
    /** The text of a message, or a reaction. */
    text?: string;
    /** The media type of the text. */
    content_type?: string;
    /** The reply appears only in its thread. */
    thread_only?: boolean;
    /** The mentioned users, who are not notified. */
    mentions?: string[];
    /** The attachments of a message. */
    attachments?: Attachment[];
    /** The kind of the new conversation. */
    kind?: "direct" | "group" | "channel";
    /** The title of the conversation. */
    title?: string;
    /** The initial members, or the changes to the members. */
    members?: {
        user: string;
        role: "none" | "reader" | "writer" | "admin" | "owner";
    }[];
    /** The conversation's topic. */
    topic?: string;
    /** Everyone can read the channel and find it in the directory. */
    public?: boolean;
    /** Only admins can post. */
    admins_only?: boolean;
    /** The member limit, in a `settings` entry. Members beyond 10,000 must follow the last message. */
    members_max?: number;
    /** Archives the channel. Later entries are still imported. */
    archived?: boolean;
    /** The settings to change even if their values are empty or false. A new title must be named here. */
    set?: ("title" | "topic" | "public" | "admins_only" | "archived")[];
    /** The permissions to change, in a settings entry. */
    permissions?: Partial<Record<Exclude<PermissionName, "post">, "members" | "admins">>;
    /** Identifies a message in the other system, even after its deletion. */
    ref?: number;
}
/** A consecutive part of a conversation's history. */
export interface ImportBatch {
    /** Identifies the complete history, and is the same in all its batches. */
    source: string;
    /** The last imported entry. 0 creates the conversation. */
    after: number;
    /** At most 512 entries. */
    entries: ImportEntry[];
    /** Completes the import, so that members can write. */
    last?: boolean;
    /** The time of the imported data. The server keeps the highest value. */
    as_of?: number;
}
/** The progress of a conversation's import. */
export interface ImportState {
    /** This request's batch was appended. */
    applied: boolean;
    /** The source with which the import began. */
    source: string;
    /** The last imported entry. */
    head: number;
    /** The last batch has been applied. */
    done: boolean;
}
/** An {@link ImportEntry} that can also have one of the types that change an imported conversation. */
export interface ImportChange extends Omit<ImportEntry, "type"> {
    /** The kind of event. */
    type: ImportEntry["type"] | "edit" | "unreact" | "unpin";
}
/** A batch for {@link Imports.extend}. */
export interface ImportExtension extends Omit<ImportBatch, "entries"> {
    /** At most 512 entries. */
    entries: ImportChange[];
}
/** A conversation that an import has created. */
export interface ImportedConversation {
    /** The conversation's ID. */
    conv: string;
    /** The source of the import. It is empty if the conversation was deleted by a release before 0.5.0. */
    source: string;
    /** The conversation has been deleted. */
    deleted?: boolean;
}
/** A stored entry in the form in which it would be imported. */
export interface ImportRecord extends ImportChange {
    /** The sequence number. */
    seq: number;
    /** The entry was not written by an import. Such a message or edit has no content. */
    local?: boolean;
    /** The content has been deleted or has expired. */
    erased?: boolean;
}
/** A page of an imported conversation's entries. */
export interface ImportLog extends Omit<ImportState, "applied"> {
    /** The highest `as_of` of all batches. */
    as_of?: number;
    /** Messages up to this time are older than the retention period. */
    expired?: number;
    /** The member limit. */
    members_max: number;
    /** The banned users, only on the first page. */
    banned?: string[];
    /** The entries in order. */
    records: ImportRecord[];
    /** The cursor of the next page, unless this is the last one. */
    next?: number;
}
/** Imports history from another chat system. Use it as `backend.imports`. A node without the import API rejects with `not_found`. */
export declare class Imports {
    private readonly api;
    constructor(api: Requester);
    /** Creates up to 100 placeholder accounts, or updates those with the same origin. With `dryRun`, it only reports what would happen. */
    accounts(users: ImportAccount[], { dryRun }?: {
        dryRun?: boolean | undefined;
    }): Promise<ImportAccountState[]>;
    /** Lists the accounts that imports have created or used. */
    listAccounts(): AsyncGenerator<ImportedAccount>;
    /** Replaces the password links of an unclaimed account, and emails one on request. It requires an admin token. */
    renewPasswordLink(user: string, options?: {
        email?: boolean;
        locale?: string;
    }): Promise<PasswordLink>;
    /** Appends a batch of history. If the returned source is the batch's, continue after the returned head. */
    append(conv: string, batch: ImportBatch): Promise<ImportState>;
    /** Appends a batch at the end of a conversation, even if its import is complete. */
    extend(conv: string, batch: ImportExtension): Promise<ImportState>;
    /** Yields the conversations that imports have created, including deleted ones. */
    list(): AsyncGenerator<ImportedConversation>;
    /** Returns a page of a conversation's entries. Pass its `next` as `after` to continue. */
    log(conv: string, after?: number): Promise<ImportLog>;
}
