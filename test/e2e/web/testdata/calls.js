// Observes what a page sends and receives in calls. It wraps the browser's APIs, so that the web client needs no hooks for tests.
globalThis.calls = (() => {
  const peers = [];
  const captured = [];
  const tones = new Set();
  const { mediaDevices } = navigator;
  const capture = mediaDevices?.getUserMedia.bind(mediaDevices);
  const remember = (stream) => {
    captured.push(...stream.getTracks());
    return stream;
  };

  globalThis.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration) {
      super(configuration);
      peers.push(this);
    }
  };
  globalThis.AudioBufferSourceNode = class extends AudioBufferSourceNode {
    start() {
      tones.add(this.context);
      super.start();
    }
  };
  if (mediaDevices) {
    mediaDevices.getUserMedia = (constraints) => capture(constraints).then(remember);
    // The picker of screens belongs to the operating system, so a camera stands in for the screen.
    mediaDevices.getDisplayMedia = () => capture({ video: { width: 640, height: 480 } }).then(remember);
  }

  let refusal;
  const realFetch = fetch;
  globalThis.fetch = async (url, init) => {
    if (!refusal || !String(url).endsWith("/call/offer")) return realFetch(url, init);
    return Response.json(refusal, { status: refusal.status, headers: { "Content-Type": "application/problem+json" } });
  };

  /** Returns a counter of the current connection, summed over the received streams. */
  async function received(counter) {
    await new Promise((done) => setTimeout(done, 200)); // collecting statistics is expensive
    const reports = [...(await peers.at(-1).getStats()).values()];
    return reports.filter(({ type }) => type === "inbound-rtp").reduce((sum, report) => sum + (report[counter] ?? 0), 0);
  }

  return {
    /** Waits until the page has played more sound than it had before. */
    async hears() {
      const before = await received("totalAudioEnergy");
      return driver.until(async () => (await received("totalAudioEnergy")) > before + 0.001);
    },
    /** Waits until a video element has shown three more frames. */
    async watches(selector) {
      const frames = () => driver.find(selector)?.getVideoPlaybackQuality().totalVideoFrames ?? 0;
      const before = frames();
      return driver.until(() => frames() >= before + 3);
    },
    playsTone: (expected) => driver.until(() => [...tones].some(({ state }) => state === "running") === expected),
    /** Waits until exactly these kinds of tracks are captured and enabled, as in "audio video". */
    captures: (kinds) =>
      driver.until(() => captured.filter((track) => track.readyState === "live" && track.enabled).map(({ kind }) => kind).sort().join(" ") === kinds),
    /** Reports whether the last name would be in view as a speaker. Its seat has no media, so this sets the class itself. */
    showsLastSpeaker() {
      const names = driver.find(".call-names");
      names.lastElementChild.classList.add("speaking");
      return names.lastElementChild.getBoundingClientRect().bottom <= names.getBoundingClientRect().bottom + 1;
    },
    uses: (label) => driver.until(() => peers.at(-1).getSenders().some(({ track }) => track?.label === label)),
    /** Answers every offer with a problem document instead of sending it, or stops that. Filling a real server takes hundreds of peers. */
    refuseOffers(problem) {
      refusal = problem;
      return true;
    },
    /** Breaks the connection without telling the web client, and waits for its replacement. */
    async breakConnection() {
      const broken = peers.at(-1);
      broken.close();
      return driver.until(() => peers.at(-1) !== broken && peers.at(-1).connectionState === "connected");
    },
  };
})();
