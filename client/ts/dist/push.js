import { ChatError } from "./errors.js";
const encode = (key) => btoa(String.fromCharCode(...new Uint8Array(key ?? new ArrayBuffer(0))))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");
/**
 * Manages this browser's Web Push subscription, which delivers notifications while no page is open. The service worker
 * receives each notification as the JSON payload of a `push` event, and must display it. docs/guides/push-notifications.md
 * lists the fields.
 *
 * @example
 * ```ts
 * const push = new Push(session, await navigator.serviceWorker.ready);
 * button.onclick = () => push.turnOn();
 * ```
 */
export class Push {
    session;
    worker;
    options;
    constructor(session, worker, 
    /**
     * With `retract`, the worker also receives a payload with `read` when a message that it has shown is read elsewhere.
     * `locale` is the language of the text that the server writes, as a BCP 47 tag.
     */
    options = {}) {
        this.session = session;
        this.worker = worker;
        this.options = options;
    }
    /**
     * Returns whether push notifications are enabled. If the browser or the server has lost the subscription, it subscribes
     * again. It also updates a subscription that has other options.
     */
    async isOn() {
        const subscription = await this.worker.pushManager.getSubscription();
        if (!subscription && globalThis.Notification?.permission !== "granted")
            return false;
        const target = await this.target();
        if (!target.key || (!subscription && !target.endpoint))
            return false;
        await this.subscribe(target);
        return true;
    }
    /** Enables push notifications. Call it from a click handler, because the browser may ask the user for permission. */
    async turnOn() {
        // Ask before any other await: Safari and Firefox show the prompt only during the click.
        if (globalThis.Notification?.permission === "default")
            await Notification.requestPermission?.();
        await this.subscribe(await this.target());
    }
    /** Disables push notifications, and deletes the subscription from the server and the browser. */
    async turnOff() {
        await this.session.http("DELETE", this.path); // first, or `isOn` would treat the subscription as lost and renew it
        const subscription = await this.worker.pushManager.getSubscription();
        await subscription?.unsubscribe();
    }
    async subscribe({ key, endpoint, ...stored }) {
        if (!key)
            throw new ChatError("forbidden", "push notifications are disabled on this server");
        const { retract } = this.options;
        const locale = this.options.locale || undefined;
        const manager = this.worker.pushManager;
        const old = await manager.getSubscription();
        // The server deletes an endpoint that the push service reports as expired, but the browser may keep
        // returning it.
        if (old && (!endpoint || !fits(old, key)))
            await old.unsubscribe();
        else if (old && old.endpoint === endpoint && !stored.retract === !retract && stored.locale === locale)
            return;
        const subscription = await manager.subscribe({ userVisibleOnly: true, applicationServerKey: key });
        const keys = { p256dh: encode(subscription.getKey("p256dh")), auth: encode(subscription.getKey("auth")) };
        await this.session.http("PUT", this.path, { kind: "web", endpoint: subscription.endpoint, keys, key, retract, locale });
    }
    target() {
        return this.session.http("GET", this.path);
    }
    get path() {
        return `/v1/devices/${encodeURIComponent(this.session.device)}/push`;
    }
}
const fits = (subscription, key) => encode(subscription.options.applicationServerKey) === key;
