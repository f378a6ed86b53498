// The secrets of users and conversations: key derivation, and recovering secrets from wrapped keys ("boxes") and
// links.
import { decode, encode, join, parsed, str8, type Bytes } from "./bytes.js";
import { Hpke } from "./hpke.js";
import { aesKey, decrypt, encrypt, fromSeed, hmac, hmacKey, type KeyPair } from "./primitives.js";

/** The position of a statement: its log and the preceding state. */
export interface Place {
  conv: string;
  before: string;
}

export const label = (use: string, { conv, before }: Place): Bytes => join(`chatnode ${use} 1`, str8(conv), decode(before));

/** A secret, bound to the position of the statement that created it. */
export class Secret {
  private readonly prk: Promise<CryptoKey>;
  private readonly keys = new Map<string, Promise<CryptoKey>>();
  private boxPair: Promise<KeyPair> | undefined;

  constructor(
    readonly bytes: Bytes,
    readonly place: Place,
  ) {
    this.prk = hmacKey(bytes);
  }

  /** Derives a key with HKDF-Expand. A single block of output is enough. */
  async derive(use: string): Promise<Bytes> {
    return hmac(await this.prk, label(use, this.place), 1);
  }

  key(use: "text" | "tag" | "link" | "name"): Promise<CryptoKey> {
    if (!this.keys.has(use)) this.keys.set(use, this.derive(use).then(use === "tag" ? hmacKey : aesKey));
    return this.keys.get(use)!;
  }

  /** For a user's secret, returns the key pair for which conversation secrets are wrapped. */
  pair(): Promise<KeyPair> {
    return (this.boxPair ??= this.derive("box").then((seed) => fromSeed("X25519", seed)));
  }

  async link(older: Secret): Promise<Bytes> {
    return encrypt(await this.key("link"), older.bytes, decode(this.place.before));
  }

  async follow(link: Bytes): Promise<Bytes | undefined> {
    return decrypt(await this.key("link"), link, decode(this.place.before));
  }
}

/** Returns a function that wraps a secret for a recipient's public key, bound to the statement at the given position. */
export function boxer(at: Place, secret: Secret): (to: Bytes) => Promise<string> {
  const hpke = new Hpke(label("box", at));
  return async (to) => encode(await hpke.seal(to, secret.bytes));
}

export async function unbox(at: Place, box: string | undefined, own: KeyPair): Promise<Bytes | undefined> {
  const bytes = parsed(() => decode(box ?? ""));
  return bytes?.length === 80 ? new Hpke(label("box", at)).open(own, bytes) : undefined;
}

/** Returns a function that runs asynchronous tasks one at a time, in the order of the calls. */
export function queue(): <T>(work: () => Promise<T>) => Promise<T> {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const done = last.then(work);
    last = done.catch(() => {});
    return done;
  };
}

const linksMax = 255;

/** The secrets of a log's keys that this device can decrypt. Each key is decrypted on first use. */
export abstract class Secrets<Key extends Place> {
  private readonly known = new Map<Key, Secret>();
  private readonly reaches = new Map<Key, Key[]>(); // the older keys that each key's valid links lead to
  private readonly tried = new Set<Key>();
  private readonly inTurn = queue();

  /** @param keys The log's keys, oldest first. The array grows as the log grows. */
  constructor(protected readonly keys: readonly Key[]) {}

  /** Returns the candidate secrets for a key, from the wrapped keys that this device can decrypt. */
  protected abstract unbox(key: Key): Promise<(Bytes | undefined)[]>;
  /** Returns each link of a key, with the older keys that it may lead to. */
  protected abstract links(key: Key): [link: Bytes, to: Key[]][];
  /** Returns whether a secret is the one that the statement signed. Decrypting a wrapped key or link does not prove that. */
  protected abstract fits(key: Key, secret: Secret): Promise<boolean>;

  /** Returns the secret of a key, from its wrapped key or through the links of later keys. */
  async of(wanted: Key): Promise<Secret | undefined> {
    if (this.known.has(wanted)) return this.known.get(wanted);
    return this.inTurn(async () => {
      await this.tryBox(wanted);
      for (let i = this.keys.length - 1; !this.known.has(wanted) && this.keys[i] !== wanted; i--) await this.open(this.keys[i]!);
      return this.known.get(wanted);
    });
  }

  /** Forgets failed attempts, after the device got new keys or new wrapped keys. */
  tryAgain(): Promise<void> {
    return this.inTurn(async () => this.tried.clear());
  }

  /**
   * Returns the known keys that a new key must link to, so that all of `keys` are reachable. Keys reachable from `from`
   * are omitted.
   */
  unreached(keys: readonly Key[], from: Key[] = []): Promise<[Key, Secret][]> {
    return this.inTurn(async () => {
      const reached = new Set(from);
      const needed: [Key, Secret][] = [];
      for (const key of [...keys].reverse()) {
        await this.open(key);
        const secret = this.known.get(key);
        if (secret && !reached.has(key)) needed.push([key, secret]);
        for (const older of this.reaches.get(key) ?? []) reached.add(older);
      }
      return needed.slice(0, linksMax);
    });
  }

  private async tryBox(key: Key): Promise<void> {
    if (this.known.has(key) || this.tried.has(key)) return;
    for (const bytes of await this.unbox(key)) await this.learn(key, bytes);
    this.tried.add(key);
  }

  private async open(key: Key): Promise<void> {
    await this.tryBox(key);
    const secret = this.known.get(key);
    if (!secret || this.reaches.has(key)) return;
    const reached: Key[] = [];
    for (const [link, to] of this.links(key)) {
      const bytes = await secret.follow(link);
      for (const older of bytes ? to : []) {
        if (!(await this.learn(older, bytes))) continue;
        reached.push(older);
        break;
      }
    }
    this.reaches.set(key, reached);
  }

  private async learn(key: Key, bytes: Bytes | undefined): Promise<boolean> {
    const secret = bytes && new Secret(bytes, key);
    if (!secret || !(await this.fits(key, secret))) return false;
    if (!this.known.has(key)) this.known.set(key, secret);
    return true;
  }
}
