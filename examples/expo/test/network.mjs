// Replaces the native side of React Native's XMLHttpRequest, WebSocket and Blob, and of Expo's fetch.
import { randomUUID } from "node:crypto";
import { WebSocket } from "ws";

/** @typedef {{ blobId: string, offset: number, size: number, type?: string }} BlobData */

/** The connections and the blob store of one run of the app. */
export class Network {
  /** @type {Map<number | object, AbortController>} */
  requests = new Map();
  /** @type {Map<number, WebSocket>} */
  sockets = new Map();
  /** @type {Map<string, Buffer>} */
  blobs = new Map();

  /**
   * @param {import("./phone.mjs").Phone} phone
   * @param {(event: string, body: unknown) => void} emit Sends an event to the app.
   */
  constructor(phone, emit) {
    this.phone = phone;
    this.emit = emit;
  }

  /** Breaks every connection. */
  cut() {
    for (const request of this.requests.values()) request.abort();
    for (const socket of this.sockets.values()) socket.terminate();
  }

  /** Throws unless the phone is online and `url` belongs to its server. */
  reach(/** @type {string} */ url) {
    if (new URL(url).host !== new URL(this.phone.server).host) this.phone.errors.push(`the app requested ${url}`);
    else if (this.phone.online) return;
    throw new Error("the host is unreachable");
  }

  /** @param {number | object} id @param {string} url @param {RequestInit} init */
  async fetch(id, url, init) {
    const file = this.phone.files.get(url);
    if (url.startsWith("file:") && !file) throw new Error("no such file");
    if (file) return { status: 200, headers: [], bytes: file };
    this.reach(url);
    const controller = new AbortController();
    this.requests.set(id, controller);
    try {
      const response = await fetch(url, { ...init, signal: controller.signal });
      return { status: response.status, headers: [...response.headers], bytes: Buffer.from(await response.arrayBuffer()) };
    } finally {
      this.requests.delete(id);
    }
  }

  /** @returns {BlobData} */
  store(/** @type {Buffer} */ bytes, blobId = randomUUID()) {
    this.blobs.set(blobId, bytes);
    return { blobId, offset: 0, size: bytes.length };
  }

  bytesOf(/** @type {BlobData} */ { blobId, offset, size }) {
    return this.blobs.get(blobId).subarray(offset, offset + size);
  }

  /** Sends the request of an XMLHttpRequest. */
  async request(/** @type {number} */ id, /** @type {any} */ { method, url, headers, data, responseType }) {
    try {
      const body = data.string ?? (data.base64 === undefined ? data.blob && this.bytesOf(data.blob) : Buffer.from(data.base64, "base64"));
      // NetworkingModule.kt has this rule.
      if (this.phone.os === "android" && body && !new Headers(headers).has("content-type")) throw new Error("a body needs a content type");
      const { status, headers: received, bytes } = await this.fetch(id, url, { method, headers, body });
      if (body) this.emit("didSendNetworkData", [id, body.length, body.length]);
      this.emit("didReceiveNetworkResponse", [id, status, Object.fromEntries(received), url]);
      this.emit("didReceiveNetworkData", [id, responseType === "blob" ? this.store(bytes) : bytes.toString(responseType === "text" ? "utf8" : "base64")]);
      this.emit("didCompleteNetworkResponse", [id, null]);
    } catch (error) {
      this.emit("didCompleteNetworkResponse", [id, error.message]);
    }
  }

  /** @param {string} url @param {string[]} protocols @param {number} id */
  connect(url, protocols, id) {
    const failed = ({ message }) => this.emit("websocketFailed", { id, message });
    try {
      this.reach(url);
    } catch (error) {
      return failed(error);
    }
    const socket = new WebSocket(url, protocols, { origin: new URL(url.replace("ws", "http")).origin }); // as both platforms do
    this.sockets.set(id, socket);
    socket.on("open", () => this.emit("websocketOpen", { id, protocol: socket.protocol }));
    socket.on("message", (data) => this.emit("websocketMessage", { id, type: "text", data: String(data) }));
    socket.on("error", failed);
    socket.on("close", (code, reason) => {
      this.sockets.delete(id);
      if (code === 1006) failed({ message: "the connection was lost" });
      else this.emit("websocketClosed", { id, code, reason: String(reason) });
    });
  }

  /** Returns React Native's modules by name. */
  modules() {
    let lastID = 0;
    const android = (method, url, id, headers, data, responseType) => void this.request(id, { method, url, headers, data, responseType });
    const ios = (query, created) => {
      created(++lastID);
      void this.request(lastID, query);
    };
    const partOf = ({ type, data }) => (type === "blob" ? this.bytesOf(data) : Buffer.from(data));
    return {
      Networking: { sendRequest: this.phone.os === "android" ? android : ios, abortRequest: (id) => this.requests.get(id)?.abort() },
      WebSocketModule: {
        connect: (url, protocols, _, id) => this.connect(url, protocols, id),
        send: (text, id) => this.sockets.get(id)?.send(text),
        close: (code, reason, id) => this.sockets.get(id)?.close(code, reason),
      },
      BlobModule: { createFromParts: (parts, id) => this.store(Buffer.concat(parts.map(partOf)), id) },
      FileReaderModule: {
        readAsText: async (blob) => this.bytesOf(blob).toString(),
        readAsDataURL: async (blob) => `data:application/octet-stream;base64,${this.bytesOf(blob).toString("base64")}`,
      },
    };
  }

  /** Returns the native module of Expo's fetch. */
  expoFetch(/** @type {new () => object} */ SharedObject) {
    const [send, cancel] = [this.fetch.bind(this), (id) => this.requests.get(id)?.abort()];
    const results = new WeakMap();
    class NativeResponse extends SharedObject {
      get status() {
        return results.get(this).status;
      }
      get _rawHeaders() {
        return results.get(this).headers;
      }
      async text() {
        return results.get(this).bytes.toString();
      }
      async arrayBuffer() {
        return new Uint8Array(results.get(this).bytes).buffer;
      }
    }
    class NativeRequest {
      constructor(response) {
        this.start = async (url, { method, headers }, body) => void results.set(response, await send(this, url, { method, headers, body }));
        this.cancel = () => cancel(this);
      }
    }
    return { NativeRequest, NativeResponse, unstable_createBlobData: async (bytes) => this.store(Buffer.from(bytes)).blobId };
  }
}
