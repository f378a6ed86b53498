import { Observable } from "../lib/observable.js";
import { openReports } from "../moderation/open-reports.js";

const statusEvery = 2000; // ms
const seriesEvery = 15_000;
const eventsEvery = 5000;
const reportsEvery = 15_000;
const silentAfter = 5000;
const eventsMax = 1000;
const nodesPerPause = 400; // each request queries every node, so a large cluster is asked less often
const overlap = 10_000; // the clocks of nodes differ

// The cluster as one of its nodes tells of it. What was heard last stays while
// nothing comes.
export class Cluster extends Observable {
  /** @type {any} */
  status = null;
  series = {}; // by hours
  /** @type {any[]} */
  events = [];
  openReports = ""; // their number as text
  answered = 0; // when the status came last
  /** @type {any} */
  failed = null; // why it does not come now
  since = new Map(); // when each replica that is waiting for a vote was first seen, by "GROUP NODE"
  #closed = false;
  #hours = new Set([1, 24]);

  constructor(access) {
    super();
    this.access = access;
    this.call = access.call;
    this.#every(statusEvery, () => this.#readStatus(), (error) => (this.failed = error));
    this.#every(seriesEvery, () => Promise.all([...this.#hours].map((hours) => this.#readSeries(hours))));
    this.#every(eventsEvery, () => this.#readEvents());
    this.#every(reportsEvery, () => this.countReports());
  }

  get silent() {
    return this.failed && Date.now() - this.answered > silentAfter;
  }

  close() {
    this.#closed = true;
  }

  // Charts of so many hours are shown from now on.
  async show(hours) {
    this.#hours.add(hours);
    if (!this.series[hours]) await this.#readSeries(hours).catch(() => {});
    this.changed();
  }

  async countReports() {
    if (!this.access.may("app")) return;
    this.openReports = await openReports((path) => this.call("GET", path)).catch(() => this.openReports);
    this.changed();
  }

  async #every(pause, read, onError = (_error) => {}) {
    while (!this.#closed) {
      await read().catch(onError);
      this.changed();
      await new Promise((done) => setTimeout(done, pause * Math.ceil((this.status?.nodes.length || 1) / nodesPerPause)));
    }
  }

  async #readStatus() {
    this.status = await this.call("GET", "status");
    this.answered = Date.now();
    this.failed = null;
    const receiving = new Set(this.status.nodes.filter(({ copy }) => copy?.bytes_per_second > 0).map(({ node }) => node)); // a copy can take hours
    const waiting = this.status.groups.flatMap(({ group, catching_up: nodes = [] }) =>
      nodes.filter((node) => !receiving.has(node)).map((node) => `${group} ${node}`));
    this.since = new Map(waiting.map((replica) => [replica, this.since.get(replica) ?? this.answered]));
  }

  async #readSeries(hours) {
    this.series[hours] = await this.call("GET", `series?hours=${hours}&brief=true`);
  }

  async #readEvents() {
    const after = this.events.length ? Math.max(0, this.events[0].time - overlap) : 0;
    const { events } = await this.call("GET", `events?after=${after}`);
    const key = ({ node, n, time }) => `${node} ${n} ${time}`;
    const known = new Set(this.events.map(key));
    const fresh = events.filter((event) => !known.has(key(event)));
    if (fresh.length) this.events = [...fresh, ...this.events].sort((a, b) => b.time - a.time).slice(0, eventsMax);
  }
}
