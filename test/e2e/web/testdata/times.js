// Measures how long the web client takes, in ms: the median and the slowest of what is repeated.
// It dispatches events itself, because the driver's checks and round trips would be measured too.
person.times = async () => {
  const nextTask = () => new Promise((done) => setTimeout(done));
  const find = (selector, text) => [...document.querySelectorAll(selector)].find((e) => driver.wholeText(e).includes(text));
  const type = (field, value) => Object.assign(field, { value }).dispatchEvent(new InputEvent("input", { bubbles: true }));
  const frame = () => new Promise((done) => requestAnimationFrame(done));
  const layOut = () => document.body.offsetHeight;
  const of = async (n, run) => {
    const all = [];
    for (let i = 0; i < n; i++) {
      await frame();
      const start = performance.now();
      await run(i);
      layOut();
      all.push(performance.now() - start);
    }
    all.sort((a, b) => a - b);
    return [all[n >> 1], all.at(-1)];
  };
  const box = () => document.querySelector(".composer textarea");
  const out = {};
  out["key to letter"] = await of(100, async () => {
    type(box(), `${box().value}a`);
    await Promise.resolve();
  });
  out["send to bubble"] = await of(20, async (i) => {
    type(box(), `bubble ${i}.`);
    await Promise.resolve();
    box().dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true, cancelable: true }));
    while (!find(".msg", `bubble ${i}.`)) await nextTask();
  });
  const titles = [...document.querySelectorAll(".conv b")].map(driver.wholeText).slice(0, 2);
  out["switch conversation"] = await of(20, async (i) => {
    find(".conv", titles[i % 2]).click();
    while (!find(".talk .who", titles[i % 2]) || !document.querySelector(".log .msg")) await nextTask();
  });
  return out;
};
