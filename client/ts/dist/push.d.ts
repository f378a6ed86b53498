import type { Session } from "./session.js";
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
export declare class Push {
    private readonly session;
    private readonly worker;
    /**
     * With `retract`, the worker also receives a payload with `read` when a message that it has shown is read elsewhere.
     * `locale` is the language of the text that the server writes, as a BCP 47 tag.
     */
    private readonly options;
    constructor(session: Session, worker: ServiceWorkerRegistration, 
    /**
     * With `retract`, the worker also receives a payload with `read` when a message that it has shown is read elsewhere.
     * `locale` is the language of the text that the server writes, as a BCP 47 tag.
     */
    options?: {
        retract?: boolean;
        locale?: string;
    });
    /**
     * Returns whether push notifications are enabled. If the browser or the server has lost the subscription, it subscribes
     * again. It also updates a subscription that has other options.
     */
    isOn(): Promise<boolean>;
    /** Enables push notifications. Call it from a click handler, because the browser may ask the user for permission. */
    turnOn(): Promise<void>;
    /** Disables push notifications, and deletes the subscription from the server and the browser. */
    turnOff(): Promise<void>;
    private subscribe;
    private target;
    private get path();
}
