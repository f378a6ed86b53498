// What a person does with files, as further functions of person.js. All files are made here.
{
  const { until, find } = person;
  const canary = "PLACE-OF-THE-TEA-GARDEN"; // stands in the GPS data of a photo

  function painting(width, height, hue) {
    const canvas = Object.assign(document.createElement("canvas"), { width, height });
    const pen = canvas.getContext("2d");
    for (let i = 0; i < 12; i++) {
      pen.fillStyle = `hsl(${hue + i * 9} 55% ${75 - i * 4}%)`;
      pen.beginPath();
      pen.arc(width * 0.3, height * 0.4, Math.max(width, height) * (1 - i / 12), 0, 7);
      pen.fill();
    }
    return canvas;
  }
  const packed = (canvas, type) => new Promise((done) => canvas.toBlob(done, type));

  // The Exif segment of a camera that was held upright (orientation 6), with a place.
  function exif() {
    const entry = (tag, type, count, value) => [tag >> 8, tag & 255, 0, type, 0, 0, 0, count, ...value];
    const first = [0, 2, ...entry(0x0112, 3, 1, [0, 6, 0, 0]), ...entry(0x8825, 4, 1, [0, 0, 0, 38]), 0, 0, 0, 0];
    const gps = [0, 1, ...entry(0x001c, 7, canary.length, [0, 0, 0, 56]), 0, 0, 0, 0];
    const data = [...new TextEncoder().encode("Exif\0\0MM\0*\0\0\0\x08"), ...first, ...gps, ...new TextEncoder().encode(canary)];
    return new Uint8Array([0xff, 0xe1, 0, data.length + 2, ...data]);
  }

  async function film() {
    const canvas = painting(320, 180, 200);
    const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: "video/webm;codecs=vp8" });
    const parts = [];
    recorder.ondataavailable = ({ data }) => data.size && parts.push(data);
    recorder.start(100);
    await until(() => {
      canvas.getContext("2d").fillRect(parts.length * 20, 80, 20, 20); // a canvas gives a frame only when it changes
      return parts.length >= 6;
    });
    await new Promise((done) => Object.assign(recorder, { onstop: done }).stop());
    return new Blob(parts, { type: "video/webm" });
  }

  const script = `<script>localStorage.ran = "yes"</script>`;
  const makers = {
    png: (name) => packed(painting(...(name.startsWith("tall") ? [600, 900] : [900, 600]), name.length * 40), "image/png"),
    async jpg() {
      const plain = await packed(painting(2400, 1200, 20), "image/jpeg");
      return new Blob([plain.slice(0, 2), exif(), plain.slice(2), new Uint8Array(600_000)], { type: "image/jpeg" }); // as large as a photo
    },
    webm: film,
    mp4: () => new Blob(["\0\0\0\x0cftypisom\0\0\0\x10moov\0\0\0\x08gpmd"], { type: "video/mp4" }), // only an action camera's GPS track
    pdf: (_, size) => new Blob(["%PDF-1.7\n", new Uint8Array(size - 9).fill(32)], { type: "application/pdf" }),
    html: () => new Blob([`<!doctype html>${script}`], { type: "text/html" }),
    svg: () => new Blob([`<svg xmlns="http://www.w3.org/2000/svg">${script}</svg>`], { type: "image/svg+xml" }),
  };

  async function transferOf(names, size) {
    const transfer = new DataTransfer();
    for (const name of names) {
      const blob = await makers[name.split(".").at(-1)](name, size);
      transfer.items.add(new File([blob], name, { type: blob.type }));
    }
    return transfer;
  }

  const labelled = (label, part = document) => until(() => part.querySelector(`[aria-label^="${label}"]`));
  const loaded = (image) => image?.complete && image.naturalWidth > 0;
  const heights = new Map(); // of the files of each message, as it was first drawn
  const jumps = [];
  let microphone;
  const { send } = XMLHttpRequest.prototype;

  Object.assign(person, {
    transferOf,
    async paste(names, text) {
      await labelled("Attach files");
      const clipboardData = await transferOf(names);
      for (const type of text ? ["text/plain", "text/html"] : []) clipboardData.setData(type, text);
      const event = new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true });
      return !document.querySelector(".composer textarea").dispatchEvent(event);
    },
    async drop(part, names, size) {
      await labelled("Attach files", await until(() => find(part)));
      const init = { dataTransfer: await transferOf(names, size), bubbles: true, cancelable: true };
      find(`${part} .log`).dispatchEvent(new DragEvent("dragover", init));
      await Promise.resolve(); // it is drawn by now, and no timer can have put it out
      const lit = !!find(".drop");
      find(`${part} .log`).dispatchEvent(new DragEvent("drop", init));
      await settled();
      return lit;
    },
    // Answers the system's chooser, which a button has opened.
    async chooseFiles(names, size) {
      const input = await until(() => document.querySelector("input.chooser"));
      input.files = (await transferOf(names, size)).files;
      input.dispatchEvent(new Event("change"));
      await settled();
      return true;
    },
    pressLabel: (label, part = "body") => person.press(`${part} [aria-label^="${label}"]`),
    // Waits until the tray has so many files, all uploaded.
    uploaded: (n) => until(() => document.querySelectorAll(".piece").length === n && !document.querySelector(".piece .ring")),
    // Lets no body of an upload leave this page.
    async stall() {
      XMLHttpRequest.prototype.send = () => {};
      return true;
    },
    async unstall() {
      XMLHttpRequest.prototype.send = send;
      return true;
    },
    // Goes elsewhere in the page, without loading it anew.
    async goTo(address) {
      history.pushState(null, "", address);
      dispatchEvent(new PopStateEvent("popstate"));
      await settled();
      return true;
    },
    // Sends what is in the box, and tells whether its bubble was there in the next frame, with a ring.
    async sendAtOnce(text) {
      const before = document.querySelectorAll(".msg").length;
      await person.write(text);
      const all = document.querySelectorAll(".msg");
      return all.length === before + 1 && !!all[before].querySelector(".ring");
    },
    // Sends a text with files before the page has examined them.
    async sendUnexamined(text, names) {
      const { arrayBuffer } = Blob.prototype;
      const { promise: sent, resolve } = Promise.withResolvers();
      Blob.prototype.arrayBuffer = async function () {
        await sent;
        return arrayBuffer.call(this);
      };
      await person.paste(names);
      await person.write(text);
      Blob.prototype.arrayBuffer = arrayBuffer;
      resolve();
      return true;
    },
    // Waits until the device keeps so many chosen files, and so many messages that wait for them.
    async keeps(files, messages) {
      const result = (request) => new Promise((done) => (request.onsuccess = () => done(request.result)));
      const db = await result(indexedDB.open("chatnode"));
      await until(async () => {
        const rows = await result(db.transaction("rows").objectStore("rows").getAll());
        return rows.filter((row) => row instanceof File).length === files && rows.filter((row) => row?.message?.uploads).length === messages;
      });
      db.close();
      return true;
    },
    // Speaks into a microphone that hums, for at least a second. A finger stays on the button until the recording has begun.
    async speak() {
      const audio = new AudioContext();
      const [hum, out] = [audio.createOscillator(), audio.createMediaStreamDestination()];
      hum.connect(out);
      hum.start();
      navigator.mediaDevices.getUserMedia = async () => out.stream;
      const button = '[aria-label^="Record a voice note"]';
      const now = performance.now();
      performance.now = () => now; // a press that took longer on a busy machine would send the note
      await (driver.hasTouchScreen() ? person.longPress(button, "", "[role=timer]") : person.press(button));
      delete performance.now;
      await until(() => find("[role=timer]") && !find("[role=timer]", "0:00"));
      microphone = { audio, stream: out.stream };
      return true;
    },
    // Sends that, and waits until the page has given the microphone back.
    async sendVoice() {
      await person.pressLabel("Send voice note");
      await until(() => !microphone.stream.active);
      await microphone.audio.close();
      return true;
    },
    // Waits until the pictures of the message with this text are there, and gives the size of the first.
    async seesPictures(text, n) {
      const images = await until(() => {
        const row = find(".msg[data-seq]", text);
        const all = [...(row?.querySelectorAll(".picture img") ?? [])];
        if (all.length === n && !all.every(loaded)) row.scrollIntoView();
        return all.length === n && all.every(loaded) && all;
      });
      return [images[0].naturalWidth, images[0].naturalHeight];
    },
    seesImage: async (selector) => (await until(() => driver.all(selector).filter(driver.isVisible).find(loaded))).src,
    plays: (selector) => until(() => [...document.querySelectorAll(selector)].some((player) => player.played.length > 0)),
    // From now on, notes each message whose files change their height.
    async watchJumps() {
      const sizes = new ResizeObserver((changes) => {
        for (const { target, contentRect } of changes) {
          const key = target.closest(".msg")?.dataset.key;
          if (!target.isConnected || !key) continue;
          const was = heights.get(key) ?? contentRect.height;
          if (Math.abs(contentRect.height - was) > 1) jumps.push(`${target.innerHTML.slice(0, 200)} from ${was} to ${contentRect.height}`);
          heights.set(key, contentRect.height);
        }
      });
      const observeAll = () => document.querySelectorAll(".media").forEach((media) => sizes.observe(media));
      new MutationObserver(observeAll).observe(document.body, { subtree: true, childList: true });
      return true;
    },
    jumps: async () => jumps,
    // Waits until the browser gets this status for a path with its cookie alone.
    gets: (path, status) => until(async () => (await fetch(path, { cache: "no-store", method: "HEAD" })).status === status),
  });
}
