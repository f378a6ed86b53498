import { ChatError } from "../errors.js";
import { randomHex } from "../ids.js";
const deviceKey = "chatnode-device"; // outside every NativeStorage, so that it survives `clear`
const deviceIDs = /* @__PURE__ */ new WeakMap();
/**
 * Returns an ID that stays the same until the app is uninstalled, for `createClient` and {@link registerPush}. With a `Session`, use
 * `session.device` instead. With a token that is bound to a device, use that device's ID.
 */
export function deviceID(store) {
    const id = deviceIDs.get(store) ?? readOrCreate(store);
    deviceIDs.set(store, id);
    id.catch(() => deviceIDs.delete(store));
    return id;
}
async function readOrCreate(store) {
    const stored = await store.getItem(deviceKey);
    if (stored)
        return stored;
    const id = `app-${randomHex(8)}`;
    await store.setItem(deviceKey, id);
    return id;
}
export async function registerPush(caller, device, push) {
    const { kind, token, locale, retract, topic, sandbox, channel, dataOnly, shared } = push;
    if (/^Expo(nent)?PushToken\[/.test(token)) {
        throw new ChatError("invalid", "an Expo push token cannot be registered: use the token from getDevicePushTokenAsync");
    }
    const options = kind === "apns" ? { topic, sandbox } : { channel, data_only: dataOnly };
    await caller.http("PUT", pathOf(device), { kind, token, retract, locale: locale || undefined, shared, ...options });
}
/** Stops a device's push notifications. `signOut` also tries this for the client's device, but does not report a failure. */
export async function unregisterPush(caller, device) {
    await caller.http("DELETE", pathOf(device));
}
function pathOf(device) {
    if (!device)
        throw new ChatError("invalid", "the device ID is empty: pass session.device, or the result of deviceID");
    return `/v1/devices/${encodeURIComponent(device)}/push`;
}
