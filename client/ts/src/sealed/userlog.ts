// The validation rules for a user's key log. sealed/userlog.go implements the same rules.
import type { Box, Entry } from "../protocol.js";
import { encode, parsed, type Bytes } from "./bytes.js";
import { deviceID, isProven, kindCode, kindDevice, type Card, type Device } from "./device.js";
import { sha256, verify } from "./primitives.js";
import { Secrets, unbox, type Place, type Secret } from "./secret.js";
import { noState, readStatement, readUserBody, type Fault, type Statement, type UserBody } from "./statement.js";

const devicesMax = 32;
export const codesMax = 2;

export interface UserKey extends Place {
  public: Bytes;
  links: Bytes[];
  life: number;
}

/**
 * A valid statement. A generation ("life") is the part of the log from a `begin` or `anew` statement up to the next key
 * reset.
 */
interface Step extends Place {
  state: string;
  /** The number of the statement that started this generation. */
  life: number;
  /** The user's current key. */
  key: UserKey;
  /** The number of the latest statement that removed a device. */
  removal: number;
  boxes: Box[];
}

/** A card that was added to the key log. */
export interface Held extends Card {
  id: string;
  by: string;
  time: number;
  came: number;
  went?: number;
  /** The device's original ID, before any renewal. */
  first: string;
}

export class UserLog {
  readonly conv: string;
  readonly steps: Step[] = [];
  readonly keys: UserKey[] = [];
  readonly cards = new Map<string, Held>();
  /** Whether a device from before the latest key reset has disputed that reset. */
  denied = false;

  constructor(readonly user: string) {
    this.conv = `d~${user}`;
  }

  /** The number of valid statements. Statements are numbered from 1. */
  get number(): number {
    return this.steps.length;
  }

  state(number = this.number): string {
    return this.steps[number - 1]?.state ?? noState;
  }

  at(number = this.number): Step {
    return this.steps[number - 1]!;
  }

  /** Returns the number of the last statement in the same generation as the given statement. */
  endOfLife(number: number): number {
    while (this.steps[number]?.life === this.at(number).life) number++;
    return number;
  }

  /** Returns a device's card if the device was active at the given statement or was added later in the same generation. */
  since(number: number, id: string): Held | undefined {
    const card = this.cards.get(id);
    return card && this.at(card.came).life === this.at(number).life && !(card.went && card.went <= number) ? card : undefined;
  }

  isIn(id: string): boolean {
    return !!this.since(this.number, id);
  }

  /** Returns whether a device was active until a key reset replaced it. */
  isReplaced(id: string): boolean {
    return this.cards.has(id) && !this.cards.get(id)!.went && !this.isIn(id);
  }

  /** The active devices and recovery codes. */
  get present(): Held[] {
    return [...this.cards.values()].filter(({ id }) => this.isIn(id));
  }

  /** Processes the next statement. Calls must not overlap. An invalid statement is skipped, and the reason is returned. */
  async add({ sender, text = "", time }: Entry, boxes: Box[] = []): Promise<Fault | undefined> {
    const judged = await this.judge(sender, text);
    if (typeof judged === "string") return judged;
    const { body, device, conv, before, say, ids } = judged;
    const state = encode(await sha256(say));
    const number = this.number + 1;
    const was = begins(body) ? undefined : this.at();
    const life = was?.life ?? number;
    if (body.key) this.keys.push({ conv, before, life, ...body.key });
    const removal = body.kind === "change" && body.gone.length ? number : (was?.removal ?? 0);
    this.steps.push({ conv, before, state, life, key: this.keys.at(-1)!, removal, boxes });
    this.denied = body.kind === "deny" || (this.denied && !!was);
    for (const id of body.gone) this.cards.get(id)!.went = number;
    ids.forEach((id, i) => {
      const first = body.kind === "renew" ? this.cards.get(device)!.first : id;
      this.cards.set(id, { ...body.cards[i]!, id, by: device, time, came: number, first });
    });
    return undefined;
  }

  async judge(sender: string, text: string): Promise<Fault | (Statement<UserBody> & { ids: string[] })> {
    const statement = parsed(() => readStatement(this.conv, sender, text, readUserBody));
    if (!statement || !isWellFormed(statement)) return "malformed";
    const { body, before, say, signature } = statement;
    if (sender !== this.user) return "role";
    if (before !== this.state() || (body.kind === "begin") !== !this.number) return "before";
    const ids = await Promise.all(body.cards.map((card) => deviceID(this.user, card)));
    const signer = this.signer(statement, ids);
    if (!signer) return "device";
    const [signed, fault] = await Promise.all([verify(signer.sign, say, signature), this.judgeCards(body, ids)]);
    return signed ? (fault ?? { ...statement, ids }) : "signature";
  }

  private signer({ body, device }: Statement<UserBody>, ids: string[]): Card | false | undefined {
    const card = this.cards.get(device);
    if (begins(body)) return ids[0] === device && body.cards[0];
    if (body.kind === "deny") return this.isReplaced(device) && !this.denied && card;
    return this.isIn(device) && (body.kind === "change" || card!.kind === kindDevice) && card;
  }

  private async judgeCards(body: UserBody, ids: string[]): Promise<Fault | undefined> {
    const staying = new Map(begins(body) ? [] : this.present.map(({ id, kind }) => [id, kind]));
    if (!body.gone.every((id) => staying.delete(id))) return "device";
    const places = begins(body) ? [this.state()] : this.steps.slice(this.at().life - 1).map(({ state }) => state);
    for (const [i, card] of body.cards.entries()) {
      const id = ids[i]!;
      if (!places.includes(card.at) || this.cards.has(id) || staying.has(id) || !(await isProven(this.user, card))) return "card";
      staying.set(id, card.kind);
    }
    const count = (kind: number) => [...staying.values()].filter((other) => other === kind).length;
    return count(kindDevice) > devicesMax || count(kindCode) > codesMax ? "full" : undefined;
  }
}

const begins = ({ kind }: UserBody): boolean => kind === "begin" || kind === "anew";

function isWellFormed({ body: { kind, cards, gone, key }, device }: Statement<UserBody>): boolean {
  const oneDevice = cards.length === 1 && cards[0]!.kind === kindDevice;
  switch (kind) {
    case "change":
      // A device must not remove itself, because it would know the next secret. An attacker could then disappear
      // from the list and keep reading.
      return !gone.includes(device) && (!!key || (!gone.length && cards.length > 0));
    case "renew":
      return oneDevice && gone.length === 1 && gone[0] === device && !!key;
    case "deny":
      return !cards.length && !gone.length && !key;
    default:
      return oneDevice && !gone.length && key?.links.length === 0;
  }
}

/** The secrets of the user's own key log that the given devices can decrypt. */
export class UserSecrets extends Secrets<UserKey> {
  constructor(
    readonly log: UserLog,
    private readonly devices: () => Device[],
  ) {
    super(log.keys);
  }

  protected unbox(key: UserKey): Promise<(Bytes | undefined)[]> {
    const steps = this.log.steps.filter((step) => step.key === key);
    const boxes = steps.flatMap((step) => this.devices().map((device) => unbox(step, step.boxes.find((box) => box.for === device.id)?.box, device.boxes)));
    return Promise.all(boxes);
  }

  protected links(key: UserKey): [Bytes, UserKey[]][] {
    const earlier = this.keys.slice(0, this.keys.indexOf(key)).reverse();
    return key.links.map((link) => [link, earlier]);
  }

  protected async fits(key: UserKey, secret: Secret): Promise<boolean> {
    return encode((await secret.pair()).public) === encode(key.public);
  }
}
