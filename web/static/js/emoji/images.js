// The images of custom emoji. They need the user's token, so this module downloads them, once each and only when they come into view.
import { html, useEffect, useRef, useState } from "../ui/view.js";

export class EmojiImages {
  #files;
  /** @type {Map<string, Promise<string>>} */
  #downloads = new Map();
  /** @type {Map<string, string>} object URLs by the path on the server */
  ready = new Map();

  /** @param {import("../../sdk/files.js").Files} files */
  constructor(files) {
    this.#files = files;
  }

  /** Returns the object URL of an image. @param {string} path */
  load(path) {
    const download = this.#downloads.get(path) ?? this.#download(path);
    this.#downloads.set(path, download);
    return download;
  }

  async #download(path) {
    try {
      const url = URL.createObjectURL(await (await this.#files.request("GET", path)).blob());
      this.ready.set(path, url);
      return url;
    } catch (error) {
      this.#downloads.delete(path); // the next use tries again
      throw error;
    }
  }

  close() {
    for (const url of this.ready.values()) URL.revokeObjectURL(url);
  }
}

/**
 * Shows a custom emoji, or its name if the image cannot be loaded.
 * @param {{images: EmojiImages, name: string, url: string, large?: boolean}} props
 */
export function EmojiImage({ images, name, url, large }) {
  const image = useRef();
  const [, draw] = useState(null);
  const [failed, setFailed] = useState(""); // the URL
  const source = images.ready.get(url);
  useEffect(() => {
    if (source || !image.current) return undefined;
    const observer = new IntersectionObserver((entries) => {
      if (entries.some((entry) => entry.isIntersecting)) images.load(url).then(draw, () => setFailed(url));
    });
    observer.observe(image.current);
    return () => observer.disconnect();
  }, [url, source, failed]);
  if (failed === url) return `:${name}:`;
  return html`<img ref=${image} class=${large ? "custom-emoji alone" : "custom-emoji"} src=${source} alt=":${name}:" title=":${name}:"
    translate="no" draggable="false" onError=${() => setFailed(url)} />`;
}
