import { html } from "../ui/view.js";

/**
 * Suggests how to start to a user who has no conversations.
 * @param {{model: import("../state/model.js").Model, tell: (dialog: string) => void}} props
 */
export const FirstSteps = ({ model, tell }) =>
  html`<p>Write to someone by their user name, start a group, or open an invitation link that you were sent.</p>
    <button class="btn main" onClick=${() => tell("create")}>New conversation</button>
    ${model.has("channels") && html`<button class="btn bare" onClick=${() => tell("browse")}>Browse channels</button>`}`;
