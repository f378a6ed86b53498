import { socketURL } from "./address.js";
import { asChatError, ChatError } from "./errors.js";
import { setServiceTime } from "./ids.js";
import { Nodes } from "./nodes.js";
import { reconnectPause } from "./retry.js";
import { Connection } from "./socket.js";
const finalCodes = ["replaced", "unsupported_version", "wrong_cluster", "forbidden", "invalid"];
const answerWithin = 60_000;
const steadyAfter = 20_000; // a connection that broke earlier counts as a failed try
const stayMax = 300_000; // whatever a node asks for, which is half a minute at most
/**
 * Keeps one connection to any of the nodes, and makes the next one when it breaks.
 *
 * Thousands may lose their node at once, and would delay everybody at the others. Such a node tells
 * each client when to go elsewhere. Until then the client tries only that node again, which costs
 * no time if just the connection was broken. Browsers do not say which of the two it was.
 */
export class Link {
    options;
    events;
    state = { phase: "connecting", since: Date.now() };
    /** What the node of the present or last connection said. */
    welcome;
    connection;
    turn = Math.floor(Math.random() * 2 ** 30); // of a fixed list of sockets
    node = ""; // of Nodes: the one that was tried last
    tries = 0;
    refusals = 0; // of the token, in a row
    timer;
    stayFor = 0; // ms, as the node said last
    stay; // while only the node of the last connection is tried
    stayed = false; // the present connection came about so
    ref = 0;
    answers = new Map(); // the oldest first
    constructor(options, events) {
        this.options = options;
        this.events = events;
        this.followPage("addEventListener");
        void this.connect();
    }
    /** Writes to the present connection. Without one there is no answer: whoever waits hears of the next. */
    write(object, answer) {
        if (this.state.phase !== "online")
            return;
        const ref = ++this.ref;
        this.answers.set(ref, { answer, since: performance.now() });
        this.connection?.send(JSON.stringify({ ...object, ref }));
    }
    /** Connects at once, also after a stop. */
    reconnect() {
        if (this.state.phase === "closed")
            return;
        if (this.state.phase === "online") {
            this.connection?.probe();
        }
        else if (this.timer !== undefined || this.state.phase === "stopped") {
            this.tries = this.refusals = 0;
            this.endStay();
            void this.connect();
        }
    }
    /** Goes to another node now, if the client only tries the one that it has lost. */
    leave() {
        if (this.stay === undefined)
            return;
        this.endStay();
        const open = this.connection;
        if (this.timer === undefined && !open)
            return; // a token is on its way, and then the next node is taken
        this.connection = undefined;
        open?.close(new ChatError("canceled", "switching to another node"));
        void this.connect();
    }
    endStay() {
        clearTimeout(this.stay);
        this.stay = undefined;
    }
    close() {
        this.followPage("removeEventListener");
        clearTimeout(this.timer);
        this.endStay();
        const open = this.connection;
        this.connection = undefined;
        const error = new ChatError("canceled", "the client is closed");
        this.enter("closed", error);
        open?.close(error);
    }
    followPage(method) {
        for (const type of ["online", "pageshow"])
            globalThis[method]?.(type, this.look);
        globalThis[method]?.("pagehide", this.hide);
        globalThis.document?.[method]("visibilitychange", this.look);
    }
    /** The device has a network again, or somebody looks at the page after it slept. */
    look = () => {
        if (globalThis.document?.visibilityState === "hidden")
            this.events.hidden();
        else if (this.state.phase !== "stopped")
            this.reconnect();
    };
    /** A browser may keep a page that was left, and its connection: the user would seem to look at it. */
    hide = () => {
        this.events.hidden();
        this.connection?.close(new ChatError("unavailable", "the user left the page"));
        this.endStay();
        clearTimeout(this.timer); // until it is shown again
    };
    async connect() {
        clearTimeout(this.timer);
        this.timer = undefined;
        if (this.state.phase === "stopped")
            this.enter("connecting");
        let token;
        try {
            token = await this.options.token(this.refusals > 0);
        }
        catch (cause) {
            const error = asChatError(cause, "unavailable", "cannot get an access token");
            if (error.code === "unauthenticated")
                this.refusals++; // the source has tried
            this.ended(error);
            return;
        }
        if (this.state.phase === "closed")
            return;
        const { urls, hello, WebSocket } = this.options;
        this.stayed = this.stay !== undefined;
        const url = this.pick();
        let since = performance.now();
        try {
            const connection = new Connection(url, WebSocket, { ...hello, token }, {
                welcome: (welcome) => {
                    const user = this.options.user();
                    if (user && user !== welcome.user) {
                        // Nobody's texts are sent in the name of another.
                        connection.close(new ChatError("invalid", `the token belongs to ${welcome.user}, not to ${user}`));
                        return;
                    }
                    this.refusals = 0;
                    this.endStay();
                    since = performance.now();
                    this.told(welcome.time, welcome.return_ms);
                    this.welcome = welcome;
                    this.enter("online");
                    this.events.connected(welcome);
                },
                frame: (frame) => this.take(frame),
                end: (error) => {
                    if (this.connection !== connection)
                        return;
                    if (this.state.phase === "online")
                        this.lost(performance.now() - since > steadyAfter);
                    this.ended(error);
                },
            });
            this.connection = connection;
        }
        catch (cause) {
            // Some browsers throw for a node that joined after the page got its content security policy.
            const code = urls instanceof Nodes && urls.all.length > 1 ? "unavailable" : "invalid";
            this.ended(new ChatError(code, `cannot open a WebSocket to ${url}`, 0, { cause }));
        }
    }
    /** The URL of the socket to try next. */
    pick() {
        const { urls } = this.options;
        if (!(urls instanceof Nodes))
            return urls[(this.stayed ? this.turn : ++this.turn) % urls.length];
        if (!this.stayed) {
            urls.failed(this.node);
            this.node = urls.current;
        }
        return socketURL(this.node);
    }
    take(frame) {
        const waiting = this.answers.get(frame.ref ?? 0);
        this.answers.delete(frame.ref ?? 0);
        if (waiting)
            waiting.answer(frame);
        else if (frame.type === "pong")
            this.told(Number(frame["time"]), frame["return_ms"]);
        else if (frame.ref === undefined)
            this.events.frame(frame);
        const [oldest] = this.answers.values();
        if (oldest && performance.now() - oldest.since > answerWithin) {
            // It would hold up what is behind it for ever.
            this.connection?.close(new ChatError("unavailable", "the server did not respond in time"));
        }
    }
    told(time, stayFor) {
        setServiceTime(time);
        if (this.options.urls instanceof Nodes)
            void this.options.urls.discover();
        this.stayFor = Math.min(Number(stayFor) || 0, stayMax);
    }
    /** The connection has broken that there was. */
    lost(steady) {
        if (steady)
            this.tries = 0;
        // A node that is there and breaks its connections is not tried for ever.
        if (this.stayFor <= 0 || this.options.sending() || (this.stayed && !steady))
            return;
        this.stay = setTimeout(() => this.leave(), this.stayFor);
    }
    ended(error) {
        if (this.state.phase === "closed")
            return;
        this.connection = undefined;
        this.answers.clear();
        if (error.code === "unauthenticated")
            this.refusals++;
        if (error.retryAfter > 0 || !["unavailable", "timeout"].includes(error.code))
            this.endStay(); // it said so itself
        // A token may have ended while it was on its way, so it takes two refusals.
        const final = finalCodes.includes(error.code) || this.refusals > 1;
        this.enter(final ? "stopped" : "connecting", error);
        if (final) {
            this.events.stopped(error);
            return;
        }
        this.events.disconnected();
        const wait = Math.max(Math.min(error.retryAfter, 20_000), reconnectPause(this.tries++, this.options.sending()));
        this.timer = setTimeout(() => void this.connect(), wait);
    }
    enter(phase, error) {
        const since = phase === this.state.phase ? this.state.since : Date.now();
        this.state = { phase, since, ...(error && { error }) };
        this.events.state(this.state);
    }
}
