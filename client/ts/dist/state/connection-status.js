import { Observable } from "./observable.js";
const quietFor = 2000; // ms; shorter interruptions are not reported
const backFor = 4000; // ms
const lookEvery = 1000; // ms
const readOnlyAfter = 5000; // ms
const isRefused = ({ state, error }) => state === "waiting" && (error?.code === "unavailable" || error?.code === "disk_full");
/** The browser reports a lost network long before a socket notices it. React Native has no such flag. */
const hasNetwork = () => globalThis.navigator?.onLine !== false;
/** What to tell the user about the connection. */
export class ConnectionStatus extends Observable {
    client;
    /** Null while all is well. Otherwise `offline`, `reconnecting`, `readonly`, `back` (online again), or the error code that has stopped the client. */
    now = null;
    #timer;
    #gaps = 0;
    #reported = false; // the user has been told about the current interruption
    #refusedSince = 0;
    #backUntil = 0;
    #offlineSince = 0;
    constructor(client) {
        super();
        this.client = client;
    }
    /** Whether the user has been told that there is no connection. */
    get interrupted() {
        return this.now === "offline" || this.now === "reconnecting";
    }
    /** Follows the client until the returned function is called. */
    start() {
        const look = () => this.#look();
        const networkChanged = () => {
            this.#offlineSince = hasNetwork() ? 0 : Date.now();
            look();
        };
        const stops = ["state", "current", "outbox"].map((event) => this.client.on(event, look));
        for (const type of ["offline", "online"])
            globalThis.addEventListener?.(type, networkChanged);
        look();
        return () => {
            clearTimeout(this.#timer);
            for (const stop of stops)
                stop();
            for (const type of ["offline", "online"])
                globalThis.removeEventListener?.(type, networkChanged);
        };
    }
    #look() {
        clearTimeout(this.#timer);
        const { client } = this;
        const { phase, since, error } = client.state;
        const again = (ms) => void (this.#timer = setTimeout(() => this.#look(), ms + 10));
        if (phase === "stopped")
            return this.#say(error?.code ?? "canceled");
        if (phase === "connecting" || this.#offlineSince) {
            this.#backUntil = 0;
            if (this.now === "back")
                this.#say(null);
            const left = (this.#offlineSince || since) + quietFor - Date.now();
            if (left > 0)
                return again(left);
            this.#reported = true;
            return this.#say(hasNetwork() ? "reconnecting" : "offline");
        }
        const now = Date.now();
        this.#refusedSince = client.outbox().some(isRefused) ? this.#refusedSince || now : 0;
        if (this.#reported && client.current) {
            this.#reported = false;
            if (client.gaps === this.#gaps)
                this.#backUntil = now + backFor;
            this.#gaps = client.gaps;
        }
        const back = now < this.#backUntil;
        if (this.#refusedSince)
            again(lookEvery); // the refusal may end without an `outbox` event
        else if (back)
            again(this.#backUntil - now);
        if (this.#refusedSince && now - this.#refusedSince >= readOnlyAfter)
            this.#say("readonly");
        else if (this.#reported)
            this.#say("reconnecting");
        else
            this.#say(back ? "back" : null);
    }
    #say(now) {
        if (this.now === now)
            return;
        this.now = now;
        this.changed();
    }
}
