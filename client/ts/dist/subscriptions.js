import { ChatError } from "./errors.js";
import { Subscription } from "./subscription.js";
const subscriptionsMax = 1000; // the server's limit per connection
/**
 * The subscriptions of a client. The server has one subscription per conversation, which must cover all that share it. Each of them
 * ignores the entries that it has seen.
 */
export class Subscriptions {
    write;
    changed;
    sealer;
    all = new Set();
    constructor(write, changed, sealer) {
        this.write = write;
        this.changed = changed;
        this.sealer = sealer;
    }
    of(conv) {
        return [...this.all].filter((subscription) => subscription.conv === conv);
    }
    /** Creates a subscription, without opening it. */
    add(conv, options) {
        const taken = !options.shared && this.of(conv).some((other) => !other.options.shared);
        if (taken)
            throw new ChatError("exists", `already subscribed to ${conv}: close that subscription first`);
        if (this.all.size >= subscriptionsMax)
            throw new ChatError("busy", `too many subscriptions (limit: ${subscriptionsMax})`);
        const others = () => this.of(conv).filter((other) => other !== subscription && other.listening);
        const left = () => {
            this.all.delete(subscription);
            others()[0]?.open();
            this.changed(false);
        };
        const write = (request, answer) => {
            for (const other of request.type === "history" ? [] : others()) {
                if (request.type === "unsubscribe")
                    return void (subscription.error || other.open()); // after an error, `left` does that
                if (other.next && !(Number(request["from"]) < other.next))
                    request["from"] = other.next;
                request["marks"] ||= other.options.marks && true;
                request["live"] &&= other.options.live;
            }
            this.write(request, answer);
        };
        const subscription = new Subscription(conv, options, write, this.changed, left, this.sealer);
        this.all.add(subscription);
        return subscription;
    }
}
