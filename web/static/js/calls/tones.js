// The ringtone and the ringback tone. They are synthesized, so there is nothing to download.

/** @typedef {{every: number, volume: number, notes: [frequency: number, start: number, length: number][]}} Pattern times are in seconds */

/** @type {Pattern} */
export const ringtone = {
  every: 3,
  volume: 0.2,
  notes: [[659, 0, 0.2], [784, 0.2, 0.2], [988, 0.4, 0.3], [659, 0.9, 0.2], [784, 1.1, 0.2], [988, 1.3, 0.4]],
};

/** @type {Pattern} */
export const ringback = { every: 4, volume: 0.06, notes: [[425, 0.3, 1]] };

const fade = 0.02; // s; a note that starts or stops abruptly clicks

/** Loops a pattern on the audio clock, because browsers delay the timers of hidden tabs. @param {AudioContext} audio @param {Pattern} pattern */
function loop(audio, { every, volume, notes }) {
  const { sampleRate } = audio;
  const buffer = new AudioBuffer({ length: every * sampleRate, sampleRate });
  const samples = buffer.getChannelData(0);
  for (const [frequency, start, length] of notes) {
    const first = Math.round(start * sampleRate);
    for (let i = 0; i < length * sampleRate; i++) {
      const time = i / sampleRate;
      samples[first + i] = volume * Math.min(1, time / fade, (length - time) / fade) * Math.sin(2 * Math.PI * frequency * time);
    }
  }
  const source = new AudioBufferSourceNode(audio, { buffer, loop: true });
  source.connect(audio.destination);
  source.start();
}

/**
 * Repeats a pattern until the returned function is called. Browsers allow sound only after the user has interacted with the page, so
 * it may begin late, or never. Of the tabs that may play it, only one does.
 * @param {Pattern} pattern
 */
export function playTone(pattern) {
  const audio = new AudioContext();
  const stopped = new AbortController();
  const { signal } = stopped;
  const play = () => {
    if (signal.aborted) return undefined;
    loop(audio, pattern);
    return new Promise((done) => signal.addEventListener("abort", done));
  };
  const resume = () => audio.resume().catch(() => {});
  for (const type of ["pointerup", "keydown"]) addEventListener(type, resume, { signal });
  // The promise stays pending while sound is not allowed. Without locks, as over plain HTTP, every tab plays.
  audio.resume().then(() => navigator.locks.request("chatnode-call-tone", { signal }, play)).catch(play);
  return () => {
    stopped.abort();
    audio.close();
  };
}
