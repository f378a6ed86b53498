// Operates the web client, and observes its connections by wrapping RTCPeerConnection. No function waits, because the Go side polls.
window.trial = (() => {
  const connections = [];
  const videoLevels = [];
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration) {
      super(configuration);
      connections.push(this);
    }
    createDataChannel(...args) {
      const channel = super.createDataChannel(...args);
      channel.addEventListener("message", ({ data }) => {
        const { video } = JSON.parse(data);
        if (video !== videoLevels.at(-1)) videoLevels.push(video);
      });
      return channel;
    }
  };

  // Echo cancellation and a larger picture would take most of the processor, which several browsers share here. This size still has two layers.
  const { mediaDevices } = navigator;
  const capture = mediaDevices.getUserMedia.bind(mediaDevices);
  mediaDevices.getUserMedia = ({ audio, video }) =>
    capture({
      audio: audio && { echoCancellation: false, noiseSuppression: false, autoGainControl: false, channelCount: 1 },
      video: video && { width: 480, height: 270, frameRate: 10 },
    });

  const find = (selector, text) => [...document.querySelectorAll(selector)].find((element) => !element.disabled && element.innerText.includes(text));
  const firstSlotMid = 3;

  return {
    shows: (selector, text) => !!find(selector, text),
    press(selector, text) {
      const element = find(selector, text);
      element?.click();
      return !!element;
    },
    fill(selector, value) {
      const field = document.querySelector(selector);
      if (field) field.value = value;
      return !!field?.dispatchEvent(new Event("input", { bubbles: true }));
    },
    /** Returns the statistics of the current connection. */
    async stats() {
      const connection = connections.at(-1);
      const result = { connections: connections.length, videoLevels: videoLevels.slice(-8), slots: {} };
      if (!connection || connection.signalingState === "closed") return result;
      const reports = await connection.getStats();
      for (const report of reports.values()) {
        if (report.type === "inbound-rtp") result.slots[report.mid - firstSlotMid] = { ...report, codec: reports.get(report.codecId)?.mimeType };
        if (report.type === "transport") result.remote = reports.get(reports.get(report.selectedCandidatePairId)?.remoteCandidateId);
      }
      return result;
    },
  };
})();
