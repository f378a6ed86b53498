import { decode, encode, parsed, random, Reader, Refusal } from "./bytes.js";
import { asTyped, commitment, typedCode } from "./code.js";
import { cardBytes, kindDevice, nameOf, readCard } from "./device.js";
const path = "/v1/settings/pair";
const pollEvery = 500;
const waitMax = 15 * 60_000;
const broken = () => new Refusal("conflict", "device approval failed because the other device canceled or the code was wrong: start again on both devices");
function sized(text, length) {
    const bytes = typeof text === "string" ? parsed(() => decode(text)) : undefined;
    if (bytes?.length !== length)
        throw broken();
    return bytes;
}
/** Polls the setting until `look` returns a value. */
async function poll(session, signal, look) {
    for (const until = performance.now() + waitMax; performance.now() < until;) {
        if (signal?.aborted)
            throw new Refusal("canceled", "waiting for the other device was canceled");
        const answer = await session.http("GET", "/v1/settings").catch((error) => {
            if (!error.retry)
                throw error;
        });
        const found = answer && !signal?.aborted && (await look(answer.settings.pair ?? {}));
        if (found)
            return found;
        await new Promise((again) => setTimeout(again, pollEvery));
    }
    throw new Refusal("expired", "no other device responded within 15 minutes: start the approval again");
}
function agreeing(talk, said) {
    if (Object.entries(said).some(([name, value]) => talk[name] !== value))
        throw broken();
    return talk;
}
/** Deletes the setting, unless it belongs to a later attempt. */
async function hangUp(session, { commit }) {
    try {
        const { settings } = await session.http("GET", "/v1/settings");
        if (settings.pair?.commit === commit)
            await session.http("DELETE", path);
    }
    catch {
        // The next attempt overwrites the setting.
    }
}
/** Runs the new device's side of the protocol. */
export async function askToBeLetIn(account, session, show, signal) {
    await account.read();
    account.memory.check(account.log);
    if (account.device)
        return;
    const [card, fromNew] = [cardBytes(await account.cardOf(await account.newDevice())), random(32)];
    let said = { card: encode(card), commit: encode(await commitment(card, fromNew)) };
    try {
        await session.http("PUT", path, said);
        const old = await poll(session, signal, (talk) => agreeing(talk, said).old);
        const code = await typedCode(card, fromNew, sized(old, 32));
        await session.http("PUT", path, (said = { ...said, old, new: encode(fromNew) }));
        show(code);
        await poll(session, signal, (talk) => agreeing(talk, said) && account.device);
    }
    catch (error) {
        await hangUp(session, said);
        await account.read(); // the approving device also deletes the setting on success, so check the log
        if (!account.device)
            throw error;
    }
}
/** Runs the approving device's side of the protocol. It responds to one request only. */
export async function awaitDevice(account, session, signal) {
    account.signer();
    const { card: text, commit } = await poll(session, signal, (talk) => (talk.card && talk.commit && !talk.old ? talk : undefined));
    const fromOld = random(32);
    const said = { card: text, commit, old: encode(fromOld) };
    const stop = () => hangUp(session, said);
    try {
        const bytes = sized(text, 221);
        const card = parsed(() => readCard(new Reader(bytes)));
        if (card?.kind !== kindDevice)
            throw broken();
        await session.http("PUT", path, said);
        const fromNew = sized(await poll(session, signal, (talk) => agreeing(talk, said).new), 32);
        if (encode(await commitment(bytes, fromNew)) !== commit)
            throw broken();
        let code = await typedCode(bytes, fromNew, fromOld);
        signal?.addEventListener("abort", () => code && void stop());
        const name = nameOf(card.name);
        const letIn = async (typed) => {
            const right = asTyped(typed) === code && !signal?.aborted;
            code = undefined;
            try {
                if (!right)
                    throw new Refusal("wrong_code", "the code is incorrect, so the device was not approved: start again on both devices");
                return { id: await account.letIn(card), name };
            }
            finally {
                await stop();
            }
        };
        return { name, letIn };
    }
    catch (error) {
        await stop();
        throw error;
    }
}
