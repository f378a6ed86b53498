import * as Notifications from "expo-notifications";
import { useEffect, useRef } from "react";
import { Platform } from "react-native";
import { badgeOf, isOutstanding } from "../notify.js";
import { deviceLocale } from "../react-native/device.js";
import { useChat } from "../react/provider.js";
import { useFormat } from "../react/settings.js";
import { tell } from "../retry.js";
import { inboxOf } from "../state/inbox.js";
import { onConnected } from "../state/store.js";
import { followPushToken } from "./push-token.js";
const warn = (error) => console.warn("chatnode cannot set up push notifications:", error);
/** Receives push notifications while it is mounted. It leaves the app's other notifications alone. */
export function PushNotifications(options) {
    const { ask = true, badge = true, locale = deviceLocale(), topic, sandbox, shared } = options;
    const client = useChat();
    const channelName = useFormat().text("messages");
    const latest = useRef(options);
    useEffect(() => void (latest.current = options));
    useEffect(() => {
        const onError = (error) => tell(latest.current.onError ?? warn, error);
        return followPushToken(client, { channelName, ask, locale, topic, sandbox, shared, onError });
    }, [client, channelName, ask, locale, topic, sandbox, shared]);
    useEffect(() => followTaps(client, (destination) => latest.current.onOpen?.(destination)), [client]);
    useEffect(() => presentInForeground(client), [client]);
    useEffect(() => (badge ? followBadge(client) : undefined), [client, badge]);
    return null;
}
/** Returns the message of a notification, unless that is not for this user. Android delivers numbers as strings. */
function destinationOf(client, { request }) {
    const { user, conv, seq, thread } = request.content.data ?? {};
    return user === client.user && typeof conv === "string" && conv ? { conv, seq: Number(seq) || 0, root: Number(thread) || 0 } : undefined;
}
const presenting = /* @__PURE__ */ new Set();
/** Before SDK 58, Expo shows nothing while the app is open unless it has a handler. There can be only one, so the app's own takes precedence. */
function presentInForeground(client) {
    const { expo } = globalThis;
    if (expo?.modules?.["ExpoNotificationsHandlerModule"]?.listenerCount?.("onHandleNotification") === 0) {
        Notifications.setNotificationHandler({
            async handleNotification(notification) {
                const shown = [...presenting].some((one) => destinationOf(one, notification));
                return { shouldShowBanner: shown, shouldShowList: shown, shouldPlaySound: shown, shouldSetBadge: false };
            },
        });
    }
    presenting.add(client);
    return () => void presenting.delete(client);
}
function followTaps(client, open) {
    const take = (response) => {
        const destination = response && destinationOf(client, response.notification);
        if (!destination)
            return;
        Notifications.clearLastNotificationResponse(); // otherwise the next mount would open it again
        // A reminder concerns one message. For any other notification, the reader starts at the first unread message.
        open(response.notification.request.content.data?.["scheduled"] ? destination : { ...destination, seq: undefined });
    };
    const takeLast = () => take(Notifications.getLastNotificationResponse()); // the tap that started the app precedes every listener
    const subscription = Notifications.addNotificationResponseReceivedListener(take);
    const off = onConnected(client, takeLast); // the user may be unknown until then
    takeLast();
    return () => {
        subscription.remove();
        off();
    };
}
function followBadge(client) {
    const inbox = inboxOf(client, { unread: true });
    let groups;
    let shown;
    let stopped = false;
    const show = async (count, isObsolete) => {
        shown = count;
        // On Android the launcher counts the notifications itself, and setting the badge to 0 would dismiss all of the app's.
        if (Platform.OS === "ios")
            await Notifications.setBadgeCountAsync(count);
        for (const notification of await Notifications.getPresentedNotificationsAsync()) {
            const { identifier, content } = notification.request;
            const destination = destinationOf(client, notification);
            if (destination && isObsolete(destination, !!content.data?.["scheduled"]))
                await Notifications.dismissNotificationAsync(identifier);
        }
    };
    const isRead = ({ conv, seq, root }, reminder) => {
        const row = inbox.getSnapshot().rows.find((one) => one.conv === conv);
        return !reminder && (!row || !isOutstanding(row, { seq, thread: root }, groups));
    };
    const update = () => {
        const { status, rows } = inbox.getSnapshot();
        const count = badgeOf(rows, groups, client.now());
        if (!stopped && status === "live" && client.current && count !== shown)
            show(count, isRead).catch(() => (shown = undefined));
    };
    const refresh = async () => {
        groups = await client.http("GET", "/v1/settings").then(({ settings }) => settings?.notify, () => groups);
        shown = undefined; // notifications change the badge while the app is in the background
        update();
    };
    const stops = [
        inbox.subscribe(update),
        client.on("current", update),
        onConnected(client, () => void refresh()),
        client.on("state", ({ phase }) => void (phase === "closed" && show(0, () => true).catch(warn))),
    ];
    if (client.state.phase === "online")
        void refresh();
    return () => {
        stopped = true;
        for (const stop of stops)
            stop();
    };
}
