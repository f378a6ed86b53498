import { baseURL } from "./address.js";
import { ChatError } from "./errors.js";
import { http, type HttpRequest } from "./http.js";

const learnedMax = 10;
const discoverEvery = 60_000;
const readWithin = 10_000; // where another node could answer instead

/**
 * The addresses of a cluster: the given ones, and those that `GET /v1/frontends` names. A client or
 * a session that gets it in place of an address moves to another node when its own is gone.
 */
export class Nodes {
  /** The base URL that requests go to. */
  current: string;

  private readonly given: string[];
  private learned: string[] = [];
  private asked = -discoverEvery;
  private asking: Promise<void> | undefined;

  constructor(addresses: string | string[]) {
    this.given = [addresses].flat().map(baseURL);
    if (!this.given[0]) throw new ChatError("invalid", "at least one server address is required");
    this.current = this.given[0];
  }

  /** The base URLs of all known nodes, the given ones first. */
  get all(): string[] {
    return [...new Set([...this.given, ...this.learned])];
  }

  /** Asks the current node for the others, at most once a minute. Never throws. */
  async discover(): Promise<void> {
    if (performance.now() - this.asked >= discoverEvery) {
      this.asked = performance.now();
      this.asking = this.ask(this.current).catch(() => {}); // the known ones stay
    }
    await this.asking;
  }

  /** Makes the node after this one the current one, unless another request has moved on already. */
  failed(node: string): void {
    const { all } = this;
    if (node === this.current) this.current = all[(all.indexOf(node) + 1) % all.length]!;
  }

  /** Calls a route at the first node that answers. A POST without a key may have been done, so it is not repeated. */
  async http<T>(method: string, path: string, request: HttpRequest = {}): Promise<T> {
    const repeatable = method !== "POST" || request.key || ["/v1/login", "/v1/refresh", "/v1/logout", "/v1/invitation"].includes(path);
    for (let left = this.all.length - 1; ; left--) {
      const node = this.current;
      const quick = left > 0 && method === "GET" && !/[?&]wait=/.test(path);
      try {
        const answer = await http<T>(node, method, path, request, quick ? readWithin : undefined);
        void this.discover();
        return answer;
      } catch (error) {
        // An error without a cause is the answer of a living node.
        const { code, cause } = error as ChatError;
        const gone = code === "shutting_down" || (code === "unavailable" && cause);
        if (gone) this.failed(node);
        if (!gone || !repeatable || !left) throw error;
      }
    }
  }

  private async ask(node: string): Promise<void> {
    // A page behind a proxy has to stay there, and only the node can tell whether this is one.
    const page = globalThis.location?.origin;
    const query = this.given.includes(page) ? `?page=${encodeURIComponent(page)}` : "";
    const { frontends } = await http<{ frontends: { url: string }[] }>(node, "GET", `/v1/frontends${query}`);
    const named = frontends.map(({ url }) => baseURL(url.replace(/\/v1\/ws$/, "")));
    const safe = named.filter((url) => node.startsWith("http:") || url.startsWith("https:")); // a token does not leave TLS
    this.learned = [...new Set([...safe, ...this.learned])].slice(0, learnedMax);
  }
}
