// The persistent state of a device: its key pairs, and the latest state of each log, which is used to detect
// rollbacks.
import { BrowserStorage, type Storage } from "../storage.js";
import { decode, encode, Refusal } from "./bytes.js";
import { Device, kindDevice } from "./device.js";
import { fromSeed, generate, newSeed, type KeyPair } from "./primitives.js";

/**
 * Stores a device's encryption keys in IndexedDB, shared by all tabs and the service worker of the site. Where the browser
 * can store them that way, the private keys are not extractable: scripts can use them but not read them.
 */
export class BrowserDeviceStore extends BrowserStorage {
  /** @param name The name of the IndexedDB database. */
  constructor(name = "chatnode-device") {
    super(name, "strict"); // a key must be durable before the key log refers to it
  }
}

/** A stored device. A key pair is stored as a seed if the storage cannot hold a CryptoKey. */
interface Row {
  made: number;
  signs: KeyPair | string;
  boxes: KeyPair | string;
}

const devicesKept = 16;
const statesKept = 20_000;

const rowKinds = ["device", "states", "notice", "told", "rekey"] as const;
export const rowOf = (kind: (typeof rowKinds)[number], user: string, name = ""): string => `${kind}/${user}/${name}`;

export async function forget(store: Storage, user: string): Promise<void> {
  for (const kind of rowKinds) for (const [key] of await store.list(rowOf(kind, user))) await store.delete(key);
}

async function deviceOf(user: string, { signs, boxes }: Row): Promise<Device> {
  const pairOf = (curve: "Ed25519" | "X25519", kept: KeyPair | string) => (typeof kept === "string" ? fromSeed(curve, decode(kept)) : kept);
  return Device.of(user, kindDevice, await pairOf("Ed25519", signs), await pairOf("X25519", boxes));
}

/**
 * Returns all key pairs that this device has created, newest first. The key log determines which one is active. Tabs need
 * no lock, because each stores a pair before sending it to the server.
 */
export async function loadDevices(store: Storage, user: string): Promise<Device[]> {
  const rows = (await store.list(rowOf("device", user))).map(([, row]) => row as Row | null).filter((row): row is Row => !!row && isWhole(row));
  return Promise.all(rows.sort((a, b) => b.made - a.made).map((row) => deviceOf(user, row)));
}

const isWhole = (row: Row): boolean => [row.signs, row.boxes].every((pair) => typeof pair === "string" || !!pair?.private?.algorithm);

/** Generates and stores a key pair. It deletes the oldest pairs beyond the limit, unless they are `needed`. */
export async function newDevice(store: Storage, user: string, made: number, needed: (id: string) => boolean): Promise<Device> {
  const keep = async (row: Row) => {
    const device = await deviceOf(user, row);
    const key = rowOf("device", user, device.id);
    await store.set(key, row);
    const kept = (await store.get(key)) as Row | null | undefined;
    if (kept && isWhole(kept)) return device;
    await store.delete(key);
    throw new TypeError("the storage did not return the value that was just saved");
  };
  try {
    const unreadable = { made, signs: await generate("Ed25519"), boxes: await generate("X25519") };
    const device = await keep(unreadable).catch(() => keep({ made, signs: encode(newSeed()), boxes: encode(newSeed()) }));
    const old = (await loadDevices(store, user)).slice(devicesKept).filter(({ id }) => id !== device.id && !needed(id));
    for (const { id } of old) await store.delete(rowOf("device", user, id));
    return device;
  } catch (cause) {
    throw Object.assign(new Refusal("no_storage", "encrypted conversations need storage on this device: allow this app to store data"), { cause });
  }
}

interface Log {
  conv: string;
  number: number;
  state(number?: number): string;
}

type States = Record<string, [number: number, state: string]>;

/** Remembers the latest state that this device has seen of each log. */
export class Memory {
  private dirty = false;
  private saved: Promise<unknown> = Promise.resolve();

  private constructor(
    private readonly store: Storage,
    private readonly key: string,
    private readonly states: States,
  ) {}

  static async load(store: Storage, user: string): Promise<Memory> {
    const key = rowOf("states", user);
    return new Memory(store, key, ((await store.get(key)) as States | undefined) ?? {});
  }

  /** Returns whether a fully read log is missing a state that this device saw earlier. */
  differs(log: Log): boolean {
    const known = this.states[log.conv];
    return !!known && log.state(known[0]) !== known[1];
  }

  /** Throws `rolled_back` if the log differs, because a removed device or member could be active in it again. */
  check(log: Log): void {
    if (this.differs(log)) {
      throw new Refusal("rolled_back", `${log.conv} differs from what this device saw earlier: the server was restored from a backup or tampered with`);
    }
  }

  note(log: Log): void {
    if (this.differs(log) || log.number <= (this.states[log.conv]?.[0] ?? 0)) return;
    this.states[log.conv] = [log.number, log.state()];
    if (!this.dirty) this.saved = this.saved.then(() => this.save()).catch(() => {});
    this.dirty = true;
  }

  /** Waits for pending writes to the storage. */
  async settled(): Promise<void> {
    await this.saved;
  }

  private async save(): Promise<void> {
    // Merge with the states from other tabs.
    const all = ((await this.store.get(this.key).finally(() => (this.dirty = false))) as States | undefined) ?? {};
    for (const [conv, known] of Object.entries(this.states)) if (known[0] > (all[conv]?.[0] ?? 0)) all[conv] = known;
    await this.store.set(this.key, Object.fromEntries(Object.entries(all).slice(-statesKept)));
  }
}
