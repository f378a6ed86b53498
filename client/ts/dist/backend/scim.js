/** Maps SCIM groups to conversations. Use it as `backend.scim`. */
export class SCIM {
    api;
    constructor(api) {
        this.api = api;
    }
    /** Yields the SCIM groups whose name contains `text`, oldest first. */
    async *groups(text = "") {
        let page;
        do {
            const query = { q: text, limit: 200, page };
            const { groups, next } = await this.api.request("GET", "/v1/admin/scim/groups", { query });
            yield* groups;
            page = next;
        } while (page);
    }
    /** Keeps the members of a SCIM group in a conversation. `group` is the group's ID or name. The members are added in the background. */
    async map(group, conv) {
        await this.api.request("POST", "/v1/admin/scim/map", { body: { group, conv }, idempotent: true });
    }
    /** Reverses {@link map}. The users whom the mapping added are removed, unless they are in another mapped group. */
    async unmap(group, conv) {
        await this.api.request("POST", "/v1/admin/scim/unmap", { body: { group, conv }, idempotent: true });
    }
}
