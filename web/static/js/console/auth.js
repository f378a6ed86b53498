// Who may look at the cluster: an administrator who signed in, or a token from a terminal.
import { Files } from "../../sdk/files.js";
import { serviceTime } from "../../sdk/ids.js";
import { BrowserStorage, Nodes, Session } from "../../sdk/index.js";
import { scopeOf } from "../../sdk/tokens.js";
import { UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { withRecentSignIn } from "../two-factor/changes.js";
import { withSecondStep } from "../two-factor/second-step.js";

const tokenKey = "chatnode console token";
const renewSoon = 70_000; // ms before a token ends; the session renews it in the last minute

/** Requests go to the node of this page, and to another one when that is gone. */
export const nodes = new Nodes(location.origin);
// A test email waits for the SMTP server, which may take longer than the usual timeout.
const request = (method, path, token, body, key) =>
  nodes.http(method, `/v1/admin/${path}`, { token, body, key, timeout: path === "email/test" ? 180_000 : undefined });

// Where the browser stores nothing, a sign-in lasts until the page is reloaded.
const tab = (() => {
  try {
    sessionStorage.setItem("console/writable", "true");
    return sessionStorage;
  } catch {
    return {};
  }
})();

/** @type {any} as much of a Storage as a session uses */
const tabStorage = {
  get: async (key) => JSON.parse(tab[`console/${key}`] ?? "null") ?? undefined,
  set: async (key, value) => (tab[`console/${key}`] = JSON.stringify(value)),
  delete: async (key) => delete tab[`console/${key}`],
};

// Without a quorum nobody can open or renew a session. The node then gives a pass, which shows status and series only.
const askForPass = async (credentials) => (await request("POST", "observe", undefined, credentials)).pass;

/** The roles that a token names, or null if it has all rights or does not tell. */
function rolesOf(token) {
  const scope = scopeOf(token);
  return scope.startsWith("admin:") ? scope.replaceAll("admin:", "").split(" ") : null;
}

class Access {
  /** @type {string[] | null} */
  roles = null;

  /** @param {{token?: string, session?: Session, storage?: import("../../sdk/index.js").Storage}} by */
  constructor({ token, session, storage }) {
    this.token = token;
    this.session = session;
    this.storage = storage;
  }

  get viewOnly() {
    return !!this.token?.startsWith("cno_");
  }

  /** Whether the user may act in a role; without one, as a full administrator. */
  may = (role = "") => !this.roles || this.roles.includes(role);

  /** Makes requests outside of the admin API, such as downloads. */
  files = new Files(nodes, { token: async () => (await this.#bearer()) ?? "" });

  /** Calls a route below /v1/admin/, and asks the user to authenticate again if the route requires that. */
  call = (method, path, body, key) => withRecentSignIn(this.session, () => this.#call(method, path, body, key));

  #call = async (method, path, body, key) => {
    const token = await this.#bearer();
    if (this.viewOnly && !/^(status|series)/.test(path)) throw new UserError(t("console.fullSignInRequired"));
    if (!this.viewOnly) this.roles = rolesOf(token);
    const onPass = this.session && token === this.token;
    try {
      const answer = await request(method, path, token, body, key);
      if (onPass && answer.health && answer.health !== "down") this.token = undefined; // the session can go on
      return answer;
    } catch (error) {
      if (!onPass || error.code !== "unauthenticated") throw error;
      this.token = undefined; // the session may outlive its pass
      return request(method, path, await this.#bearer(), body, key);
    }
  };

  async #bearer() {
    if (this.token || !this.session) return this.token;
    /** @type {any} */
    const grant = await this.storage?.get("session");
    const own = grant?.user === this.session.user; // another user may have signed in from another tab
    if (own && grant.expires_ms - serviceTime() < renewSoon) this.token = await askForPass({ refresh_token: grant.refresh_token }).catch(() => {});
    return this.token ?? this.session.token();
  }

  /** Throws unless the console is open. A cluster in trouble is no refusal: that is what the console is for. */
  async tried() {
    await this.call("GET", "status").catch((error) => error.retry || Promise.reject(error));
    return this;
  }
}

/** What this tab has, or the session of the chat if that is an administrator's. */
export async function savedAccess() {
  const bySession = (storage) => async () => {
    const session = await Session.saved(nodes, storage);
    return session && new Access({ session, storage }).tried();
  };
  const byToken = async () => tab[tokenKey] && new Access({ token: tab[tokenKey] }).tried();
  for (const way of [bySession(tabStorage), byToken, bySession(new BrowserStorage())]) {
    const access = await way().catch(() => null);
    if (access) return access;
  }
  return null;
}

export async function signIn(user, password) {
  const pass = await askForPass({ user, password });
  if (pass) return useToken(pass);
  return enter(await withSecondStep(nodes, { user, password, device_name: "Console" }, (body) => Session.signIn(nodes, body, tabStorage)));
}

/** Signs in by the ticket that a sign-in at the company has ended with. */
export const useTicket = async (ticket) =>
  enter(await withSecondStep(nodes, { ticket, device_name: "Console" }, (body) => Session.byTicket(nodes, body, tabStorage)));

async function enter(session) {
  try {
    return await new Access({ session, storage: tabStorage }).tried();
  } catch (error) {
    await leave();
    throw error;
  }
}

export async function useToken(token) {
  const access = await new Access({ token }).tried();
  tab[tokenKey] = token;
  return access;
}

/** Forgets what this tab has. The session of the chat is not the console's to end. */
export async function leave() {
  delete tab[tokenKey];
  const session = await Session.saved(nodes, tabStorage);
  session?.signOut().catch(() => {}); // not awaited: without a quorum no answer comes
}
