import { useCallback, useEffect, useState } from "react";
import { filesOf } from "../media/file-client.js";
import { inlinePath, pathOf } from "../media/paths.js";
import { useChat, useConnection } from "../react/provider.js";
import { caches } from "../state/cache.js";
import { perClient } from "../state/store.js";
const photoBytesMax = 20 << 20; // a larger photo without a thumbnail is loaded only in the viewer
const linksMax = 500;
const storeAfter = 1000; // ms
/** The phone caches images by their URL. A link is therefore reused until it fails, also after a restart without a network. */
const linksOf = /* @__PURE__ */ perClient((client) => {
    const cache = caches.get(client);
    const links = new Map();
    let timer;
    const loaded = Promise.resolve(cache?.get("links")).then((stored) => {
        for (const [file, url] of (stored ?? []))
            links.set(file, url);
    });
    const keep = (file, url) => {
        if (links.set(file, url).size > linksMax)
            links.delete(links.keys().next().value);
        clearTimeout(timer);
        if (cache)
            timer = setTimeout(() => void cache.set("links", [...links]), storeAfter);
    };
    return { links, loaded, keep };
});
/**
 * Returns a URI for an `Image`: the file on this phone, or a signed link to the thumbnail or the `original`. Call `onError` if it does not
 * load. The link is then renewed once per connection, because it may have expired or lead to a node that has failed.
 */
export function usePhoto(conv, { attachment, source }, original = false) {
    const [chat, connection] = [useChat(), useConnection()];
    const { links, loaded, keep } = linksOf(chat);
    const file = pathOf(conv, attachment);
    const path = original ? file : inlinePath(conv, attachment, photoBytesMax);
    const [local, setLocal] = useState(); // kept after sending, so that the photo does not flicker
    if (local === undefined && source && "uri" in source)
        setLocal(source.uri);
    const [{ link, failure, renewedOn }, setState] = useState({ link: links.get(file) });
    const [restored, setRestored] = useState(!!link);
    useEffect(() => void loaded.then(() => {
        if (restored)
            return;
        setState({ link: links.get(file) });
        setRestored(true);
    }), [loaded]);
    const due = restored && !!path && !local && !source && !link && connection.phase === "online" && !(failure && renewedOn === connection);
    useEffect(() => {
        if (!due)
            return;
        const take = (url) => {
            keep(file, url);
            setState({ link: url, renewedOn: connection });
        };
        filesOf(chat).link(conv, { file: attachment.file }).then(take, ({ code }) => setState({ failure: code, renewedOn: connection }));
    }, [chat, file, due, connection]);
    const onError = useCallback(() => {
        if (local)
            return setLocal("");
        links.delete(file);
        setState({ renewedOn, failure: renewedOn === connection ? "unavailable" : undefined });
    }, [local, links, file, renewedOn, connection]); // react-native-web loads the image again whenever this changes
    return { uri: local || (path ? link?.replace(file, () => path) : undefined), failure, onError };
}
