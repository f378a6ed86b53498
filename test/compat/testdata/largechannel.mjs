// Posts in the channel "town" with the TypeScript SDK of a release, verifies the history, and prints the numbers of members and entries.
// Usage: largechannel.mjs SDK ADDRESS TOKEN
const [sdk, address, token] = process.argv.slice(2);
const { connect } = await import(sdk);
const chat = connect(address, { token });
await chat.send({ conv: "town", text: "hello" });
const info = await chat.info("town");
const history = chat.verify("town");
while (history.state !== "verified") await chat.info("town");
const { entries } = await chat.history("town", { limit: 200 });
await history.check(entries);
process.stdout.write(`${info.member_count} ${entries.length}\n`);
history.close();
chat.close();
