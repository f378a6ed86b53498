import { html, useEffect, useMemo, useState } from "../ui/view.js";

/** @type {typeof import("./tokenize.js") | undefined} */
let tokenizer;

/** Code in color. It is plain until the tokenizer has been downloaded, and if that fails. @param {{language: string, text: string}} props */
export function Highlighted({ language, text }) {
  const [loaded, setLoaded] = useState(tokenizer);
  useEffect(() => void (loaded || import("./tokenize.js").then((module) => setLoaded((tokenizer = module)), () => {})), []);
  const view = (/** @type {{text: string, kind?: string}} */ token) => (token.kind ? html`<span data-token=${token.kind}>${token.text}</span>` : token.text);
  return useMemo(() => loaded?.tokenize(text, language)?.map(view) ?? text, [loaded, language, text]);
}
