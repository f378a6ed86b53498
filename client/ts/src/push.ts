import { ChatError } from "./errors.js";
import type { Session } from "./session.js";

/** What the service knows of a device, and the key that browsers subscribe with. */
interface Target {
  key?: string;
  endpoint?: string;
  retract?: boolean;
}

const encode = (key: ArrayBuffer | null | undefined): string =>
  btoa(String.fromCharCode(...new Uint8Array(key ?? new ArrayBuffer(0))))
    .replaceAll("+", "-")
    .replaceAll("/", "_")
    .replaceAll("=", "");

/**
 * Has this browser told of messages while no page is open. Its service worker gets each notice as
 * the JSON of a push event, and shows it; docs/http.md has the fields.
 */
export class Push {
  constructor(
    private readonly session: Session,
    private readonly worker: ServiceWorkerRegistration,
    /** With `retract` the worker also gets a notice with `read` when a message that it has shown was read elsewhere. */
    private readonly options: { retract?: boolean } = {},
  ) {}

  /** Whether it is on. A subscription that either the browser or the service has lost is renewed. */
  async isOn(): Promise<boolean> {
    const subscription = await this.worker.pushManager.getSubscription();
    if (!subscription && globalThis.Notification?.permission !== "granted") return false;
    const target = await this.target();
    if (!target.key || (!subscription && !target.endpoint)) return false;
    await this.subscribe(target);
    return true;
  }

  /** Call it in the handler of a click, because the browser may ask the user. */
  async turnOn(): Promise<void> {
    // First of all: Safari and Firefox do not ask once the click is over.
    if (globalThis.Notification?.permission === "default") await Notification.requestPermission?.();
    await this.subscribe(await this.target());
  }

  async turnOff(): Promise<void> {
    await this.session.http("DELETE", this.path); // first, or `isOn` would take the subscription for a lost one
    const subscription = await this.worker.pushManager.getSubscription();
    await subscription?.unsubscribe();
  }

  private async subscribe({ key, endpoint, retract }: Target): Promise<void> {
    if (!key) throw new ChatError("forbidden", "push notifications are disabled on this server");
    const manager = this.worker.pushManager;
    const old = await manager.getSubscription();
    // The service drops an endpoint that the push service calls gone, though the browser may go on offering it.
    if (old && (!endpoint || !fits(old, key))) await old.unsubscribe();
    else if (old && old.endpoint === endpoint && !retract === !this.options.retract) return;
    const subscription = await manager.subscribe({ userVisibleOnly: true, applicationServerKey: key });
    const keys = { p256dh: encode(subscription.getKey("p256dh")), auth: encode(subscription.getKey("auth")) };
    await this.session.http("PUT", this.path, { kind: "web", endpoint: subscription.endpoint, keys, key, ...this.options });
  }

  private target(): Promise<Target> {
    return this.session.http("GET", this.path);
  }

  private get path(): string {
    return `/v1/devices/${encodeURIComponent(this.session.device)}/push`;
  }
}

const fits = (subscription: PushSubscription, key: string): boolean =>
  encode(subscription.options.applicationServerKey) === key;
