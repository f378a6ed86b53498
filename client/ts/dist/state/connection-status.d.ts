import type { Client } from "../client.js";
import { Observable } from "./observable.js";
/** What to tell the user about the connection. */
export declare class ConnectionStatus extends Observable {
    #private;
    private readonly client;
    /** Null while all is well. Otherwise `offline`, `reconnecting`, `readonly`, `back` (online again), or the error code that has stopped the client. */
    now: string | null;
    constructor(client: Client);
    /** Whether the user has been told that there is no connection. */
    get interrupted(): boolean;
    /** Follows the client until the returned function is called. */
    start(): () => void;
}
