import { errorOf } from "./errors.js";
import { withTimeout } from "./retry.js";
const connectWithin = 60_000;
/** Calls a route that belongs to a server feature of feature level 4, and returns the parsed JSON response. */
export async function callRoute(client, feature, method, path, request = {}) {
    if (!client.welcome)
        await withTimeout(client.ready(), connectWithin, "connecting");
    if (!client.welcome?.features?.includes(feature)) {
        const message = `the server lacks the feature "${feature}": ask the operator to upgrade the cluster and finalize the upgrade`;
        throw errorOf({ code: "invalid", reason: "upgrade_required", message });
    }
    return client.http(method, path, undefined, request);
}
