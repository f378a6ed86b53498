import { errorOf } from "./errors.js";
import { Nodes } from "./nodes.js";
const nodesOfClients = new WeakMap();
function nodesOf(client) {
    const { urls } = client.link.options;
    if (urls instanceof Nodes)
        return urls;
    const nodes = nodesOfClients.get(client) ?? new Nodes(urls.map((url) => url.replace(/\/v1\/ws$/, "")));
    nodesOfClients.set(client, nodes);
    return nodes;
}
/** Calls a route that belongs to a server feature of feature level 4, and returns the parsed JSON response. */
export async function callRoute(client, feature, method, path, request = {}) {
    if (!client.welcome)
        await client.ready();
    if (!client.welcome?.features?.includes(feature)) {
        const message = `the server lacks the feature "${feature}": ask the operator to upgrade the cluster and finalize the upgrade`;
        throw errorOf({ code: "invalid", reason: "upgrade_required", message });
    }
    const call = async (refused) => nodesOf(client).http(method, path, { ...request, token: await client.link.options.token(refused) });
    return call(false).catch((error) => (error.code === "unauthenticated" ? call(true) : Promise.reject(error)));
}
