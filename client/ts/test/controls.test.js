// Buttons, polls and the commands of bots, against real nodes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Backend } from "../dist/backend/index.js";
import { addressCommand, begunCommand, botCommands } from "../dist/compose/bot-commands.js";
import { buttonsOf, clickButton, closePoll, commandOf, pollOf, setCommands, structureOf, timelineOf } from "../dist/index.js";
import { optionFields, pollMessage, pressButton, readOwnClick, toggleVote } from "../dist/messages/controls.js";
import { readPage } from "../dist/state/history.js";
import { MessageLog } from "../dist/state/log.js";
import { client, fresh, urls } from "./nodes.js";
import { shows, started } from "./stores.js";

const backend = new Backend(urls, { secret: process.env.CHATNODE_AUTH_SECRET });
const [yes, no] = [{ label: "Approve", value: "yes", style: "primary" }, { label: "Reject", value: "no" }];

/** Returns a group of a bot, the writer ann and the reader bob. `shown` waits until the message `seq` in ann's timeline satisfies `ready`. */
async function room(t) {
  const [name, conv] = [fresh("bot"), fresh("controls")];
  const [ann, bob, bot] = [started(t, "ann"), client(t, "bob"), client(t, name, { token: await backend.users.createBot(name) })];
  await bot.create({ conv, kind: "group", members: [{ user: "ann", role: "writer" }, { user: "bob", role: "reader" }] });
  const timeline = timelineOf(ann, conv);
  const shown = async (seq, ready = () => true) => {
    const find = ({ messages }) => messages.find((message) => message.seq === seq && ready(message));
    return find(await shows(t, timeline, find));
  };
  const stored = async (seq) => {
    const { entries, notes = [] } = await ann.history(conv, { view: "messages" });
    return [entries.find((entry) => entry.seq === seq), notes.find((note) => note.seq === seq)];
  };
  return { ann, bob, bot, name, conv, shown, stored };
}

test("a click is a reply, and needs a button that the message still offers", async (t) => {
  const { ann, bob, bot, conv, shown, stored } = await room(t);
  const { seq } = await bot.send({ conv, text: "Deploy?", buttons: [yes, no] });
  assert.deepEqual((await shown(seq)).buttons, [yes, no]);
  const [click] = await stored((await clickButton(ann, conv, seq, yes)).seq);
  assert.deepEqual([click.sender, click.target, click.text, structureOf(click).click], ["ann", seq, "Approve", "yes"]);
  await assert.rejects(clickButton(ann, conv, seq, { label: "Approve", value: "other" }), { reason: "button_gone" });
  await assert.rejects(clickButton(bob, conv, seq, yes), { code: "forbidden" });

  await bot.editMessage(conv, seq, { text: "Deploying", buttons: [no] });
  await bot.edit(conv, seq, "Still deploying");
  assert.deepEqual((await shown(seq, ({ text }) => text === "Still deploying")).buttons, [no]);
  assert.deepEqual(buttonsOf(...(await stored(seq))), [no]);
  await bot.editMessage(conv, seq, { text: "Deployed", buttons: [] });
  assert.equal((await shown(seq, ({ text }) => text === "Deployed")).buttons, undefined);
  assert.deepEqual(buttonsOf(...(await stored(seq))), []);
});

test("a double press clicks once, and the outbox reports a failure", async (t) => {
  const { ann, bot, conv } = await room(t);
  const { seq } = await bot.send({ conv, text: "Deploy?", buttons: [yes, no] });
  const presses = [yes, yes, no].map((button) => pressButton(ann, conv, seq, button));
  assert.deepEqual(ann.outbox().map(({ click, state }) => [click, state]), [["yes", "waiting"]]);
  assert.deepEqual(await Promise.all(presses), [true, false, false]);
  await bot.editMessage(conv, seq, { text: "Deployed", buttons: [] });
  assert.equal(await pressButton(ann, conv, seq, no), false);
  assert.deepEqual(ann.outbox().map(({ click, state, error }) => [click, state, error.reason]), [["no", "failed", "button_gone"]]);
});

for (const multiple of [false, true]) {
  test(`a poll with ${multiple ? "several choices" : "one choice"} counts votes until it is closed`, async (t) => {
    const { ann, bot, conv, shown, stored } = await room(t);
    const { seq } = await bot.send({ conv, text: "Which tea?\n\nFor Friday", poll: { options: ["Green", "Earl Grey", "Mint"], multiple } });
    const { question, options } = (await shown(seq)).poll;
    assert.deepEqual([question, options.map(({ text }) => text)], ["Which tea?\n\nFor Friday", ["Green", "Earl Grey", "Mint"]]);
    for (const [voter, option] of [[ann, 0], [ann, 1], [bot, 1], [ann, 2]]) await toggleVote(voter, conv, seq, options[option]);
    await toggleVote(ann, conv, seq, (await shown(seq, ({ poll }) => poll?.options[2].own)).poll.options[2]);
    await assert.rejects(closePoll(ann, conv, seq), { code: "forbidden" });
    await assert.rejects(bot.edit(conv, seq, "Which coffee?"));
    await closePoll(bot, conv, seq);
    await assert.rejects(toggleVote(ann, conv, seq, options[2]), { reason: "poll_closed" });

    const { poll, edited } = await shown(seq, (message) => message.poll?.closed);
    assert.deepEqual(poll.options.map(({ votes, own }) => [votes, own]), multiple ? [[1, true], [2, true], [0, false]] : [[0, false], [1, false], [0, false]]);
    assert.deepEqual([poll.multiple, edited], [multiple, false]);
    assert.deepEqual(pollOf(...(await stored(seq))), poll);
    await bot.erase(conv, seq);
    assert.equal((await shown(seq, ({ deleted }) => deleted)).poll, undefined);
  });
}

test("the user's own click is found among those of others", async (t) => {
  const { ann, bot, conv } = await room(t);
  const { seq } = await bot.send({ conv, text: "Deploy?", buttons: [yes, no] });
  await clickButton(bot, conv, seq, yes);
  assert.equal(await readOwnClick(ann, conv, seq), undefined);
  for (const [user, button] of [[ann, yes], [ann, no], [bot, yes]]) await clickButton(user, conv, seq, button);
  assert.equal(await readOwnClick(ann, conv, seq), "no");
});

test("a log that has missed votes reads the poll again, and counts no vote twice", async (t) => {
  const { ann, bot, conv } = await room(t);
  const { seq } = await bot.send({ conv, text: "Tea?", poll: { options: ["Yes", "No"] } });
  const read = (query) => readPage(ann, conv, query);
  const log = new MessageLog(read, "ann");
  log.begin(await read({}));
  const skipped = await bot.addReaction(conv, seq, "1️⃣");
  await ann.addReaction(conv, seq, "1️⃣");
  log.append([{ type: "skip", seq: skipped.seq }]);
  await log.reread(seq, () => read({ after: seq - 1, limit: 1 }));
  log.append((await ann.history(conv, { after: skipped.seq })).entries);
  assert.equal(pollOf(log.find(seq), log.find(seq).note).options[0].votes, 2);
});

test("a backend sends and closes a poll", async (t) => {
  const { conv, shown } = await room(t);
  const { seq } = await backend.messages.send({ conv, text: "Tea?", poll: { options: ["Yes", "No"] } });
  await backend.messages.closePoll(conv, seq);
  await shown(seq, ({ poll }) => poll.closed);
});

test("the form of a poll grows, and needs two different options", () => {
  assert.deepEqual([[], ["a", "b"], Array(10).fill("a")].map((typed) => optionFields(typed).length), [2, 3, 10]);
  assert.equal(pollMessage("Tea?", ["a", " a ", ""], false), undefined);
  assert.deepEqual(pollMessage(" Tea? ", ["a\tb", "", "c"], true), { text: "Tea?", poll: { options: ["a b", "c"], multiple: true } });
});

test("a command is a message that mentions its bot", async (t) => {
  const { ann, bot, name, conv, stored } = await room(t);
  const commands = [{ name: "deploy", usage: "[environment]", about: "Deploys the shop" }];
  await setCommands(bot, commands);
  await assert.rejects(setCommands(ann, commands), { code: "forbidden" });
  const profile = await ann.http("GET", `/v1/users/${name}`);
  assert.deepEqual(profile.commands, commands);

  assert.deepEqual(["/De", "/deploy x", "a /de"].map((text) => begunCommand(text, text.length)?.query), ["de", undefined, undefined]);
  assert.equal(addressCommand("/deploy", botCommands([name, "other"], () => profile)), undefined, "two bots have the command");
  const text = addressCommand("/deploy staging now", botCommands([name], () => profile));
  const run = async (mentions) => commandOf((await stored((await ann.send({ conv, text, mentions })).seq))[0]);
  assert.deepEqual([await run([name]), await run([])], [{ bot: name, name: "deploy", text: "staging now" }, undefined]);
});
