import type { Session } from "../session.js";
import type { Account } from "./account.js";
export type Http = Pick<Session, "http">;
/** A new device that is waiting for approval. */
export interface Guest {
    /** The name that the device reports. It is not authenticated until {@link letIn} succeeds. */
    name: string;
    /**
     * Approves the device if `typed` matches the code that it shows, and otherwise rejects with `wrong_code`. Only one
     * attempt is allowed.
     */
    letIn(typed: string): Promise<{
        id: string;
        name: string;
    }>;
}
/** Runs the new device's side of the protocol. */
export declare function askToBeLetIn(account: Account, session: Http, show: (code: string) => void, signal?: AbortSignal): Promise<void>;
/** Runs the approving device's side of the protocol. It responds to one request only. */
export declare function awaitDevice(account: Account, session: Http, signal?: AbortSignal): Promise<Guest>;
