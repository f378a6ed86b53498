// Device approval with a short code. The two devices communicate through the user setting `pair`, which a
// malicious server can modify. Each side commits to its random bytes before it sees the other's, so the server
// gets only one guess per attempt.
import type { ChatError } from "../errors.js";
import type { Session } from "../session.js";
import type { Account } from "./account.js";
import { decode, encode, parsed, random, Reader, Refusal, type Bytes } from "./bytes.js";
import { asTyped, commitment, typedCode } from "./code.js";
import { cardBytes, kindDevice, nameOf, readCard } from "./device.js";

export type Http = Pick<Session, "http">;

/** A new device that is waiting for approval. */
export interface Guest {
  /** The name that the device reports. It is not authenticated until {@link letIn} succeeds. */
  name: string;
  /**
   * Approves the device if `typed` matches the code that it shows, and otherwise rejects with `wrong_code`. Only one
   * attempt is allowed.
   */
  letIn(typed: string): Promise<{ id: string; name: string }>;
}

interface Talk {
  card?: string;
  commit?: string;
  old?: string;
  new?: string;
}

const path = "/v1/settings/pair";
const pollEvery = 500;
const waitMax = 15 * 60_000;

const broken = () => new Refusal("conflict", "device approval failed because the other device canceled or the code was wrong: start again on both devices");

function sized(text: unknown, length: number): Bytes {
  const bytes = typeof text === "string" ? parsed(() => decode(text)) : undefined;
  if (bytes?.length !== length) throw broken();
  return bytes;
}

/** Polls the setting until `look` returns a value. */
async function poll<T>(session: Http, signal: AbortSignal | undefined, look: (talk: Talk) => T | undefined | Promise<T | undefined>): Promise<T> {
  for (const until = performance.now() + waitMax; performance.now() < until; ) {
    if (signal?.aborted) throw new Refusal("canceled", "waiting for the other device was canceled");
    const answer = await session.http<{ settings: { pair?: Talk } }>("GET", "/v1/settings").catch((error: ChatError) => {
      if (!error.retry) throw error;
    });
    const found = answer && !signal?.aborted && (await look(answer.settings.pair ?? {}));
    if (found) return found;
    await new Promise((again) => setTimeout(again, pollEvery));
  }
  throw new Refusal("expired", "no other device responded within 15 minutes: start the approval again");
}

function agreeing(talk: Talk, said: Talk): Talk {
  if (Object.entries(said).some(([name, value]) => talk[name as keyof Talk] !== value)) throw broken();
  return talk;
}

/** Deletes the setting, unless it belongs to a later attempt. */
async function hangUp(session: Http, { commit }: Talk): Promise<void> {
  try {
    const { settings } = await session.http<{ settings: { pair?: Talk } }>("GET", "/v1/settings");
    if (settings.pair?.commit === commit) await session.http("DELETE", path);
  } catch {
    // The next attempt overwrites the setting.
  }
}

/** Runs the new device's side of the protocol. */
export async function askToBeLetIn(account: Account, session: Http, show: (code: string) => void, signal?: AbortSignal): Promise<void> {
  await account.read();
  account.memory.check(account.log);
  if (account.device) return;
  const [card, fromNew] = [cardBytes(await account.cardOf(await account.newDevice())), random(32)];
  let said: Talk = { card: encode(card), commit: encode(await commitment(card, fromNew)) };
  try {
    await session.http("PUT", path, said);
    const old = await poll(session, signal, (talk) => agreeing(talk, said).old);
    const code = await typedCode(card, fromNew, sized(old, 32));
    await session.http("PUT", path, (said = { ...said, old, new: encode(fromNew) }));
    show(code);
    await poll(session, signal, (talk) => agreeing(talk, said) && account.device);
  } catch (error) {
    await hangUp(session, said);
    await account.read(); // the approving device also deletes the setting on success, so check the log
    if (!account.device) throw error;
  }
}

/** Runs the approving device's side of the protocol. It responds to one request only. */
export async function awaitDevice(account: Account, session: Http, signal?: AbortSignal): Promise<Guest> {
  account.signer();
  const { card: text, commit } = await poll(session, signal, (talk) => (talk.card && talk.commit && !talk.old ? talk : undefined));
  const fromOld = random(32);
  const said = { card: text, commit, old: encode(fromOld) };
  const stop = () => hangUp(session, said);
  try {
    const bytes = sized(text, 221);
    const card = parsed(() => readCard(new Reader(bytes)));
    if (card?.kind !== kindDevice) throw broken();
    await session.http("PUT", path, said);
    const fromNew = sized(await poll(session, signal, (talk) => agreeing(talk, said).new), 32);
    if (encode(await commitment(bytes, fromNew)) !== commit) throw broken();
    let code: string | undefined = await typedCode(bytes, fromNew, fromOld);
    signal?.addEventListener("abort", () => code && void stop());
    const name = nameOf(card.name);
    const letIn = async (typed: string) => {
      const right = asTyped(typed) === code && !signal?.aborted;
      code = undefined;
      try {
        if (!right) throw new Refusal("wrong_code", "the code is incorrect, so the device was not approved: start again on both devices");
        return { id: await account.letIn(card), name };
      } finally {
        await stop();
      }
    };
    return { name, letIn };
  } catch (error) {
    await stop();
    throw error;
  }
}
