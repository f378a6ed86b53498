// The chat page. It gets a token and a conversation from the marketplace's backend, and then talks to chatnode directly.
import { connect, timelineOf } from "@chatnode/client";

const byID = (id) => document.getElementById(id);
const showError = (error) => (byID("error").textContent = error?.message ?? "");

/** Calls the marketplace's backend. The query string stands in for its session cookie. */
async function api(path) {
  const response = await fetch(path + location.search, { method: "POST" });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

function element(tag, className, text) {
  return Object.assign(document.createElement(tag), { className, textContent: text }); // textContent keeps users' text from becoming HTML
}

function render({ messages, hasOlder, error }, me, names) {
  const log = byID("log");
  const atEnd = log.scrollHeight - log.scrollTop - log.clientHeight < 40;
  const items = messages.map((message) => {
    const item = element("li", message.sender === me ? "mine" : "", "");
    const time = new Date(message.time).toLocaleTimeString([], { timeStyle: "short" });
    const details = [names[message.sender] ?? message.sender, time, message.edited && "edited"].filter(Boolean).join(" · ");
    item.append(element("small", "", details), element("p", "", message.deleted ? "Message deleted" : message.text));
    return item;
  });
  byID("messages").replaceChildren(...items);
  byID("older").hidden = !hasOlder;
  if (atEnd) log.scrollTop = log.scrollHeight;
  if (error) showError(error);
}

async function start() {
  const { server, conv, names } = await api("/api/conversation");
  // The SDK calls this function again before the token expires.
  const chat = connect(server, { token: async () => (await api("/api/token")).token });
  const { user: me } = await chat.ready();

  // Only the backend can set the conversation's custom data, so the page can trust it.
  const { listing } = (await chat.info(conv)).data;
  byID("title").textContent = listing.title;
  byID("details").textContent = `${listing.price} · Sold by ${names[listing.seller]}`;

  const timeline = timelineOf(chat, conv);
  timeline.subscribe(() => render(timeline.getSnapshot(), me, names));
  byID("older").onclick = () => timeline.loadOlder().catch(showError);

  const input = byID("text");
  byID("composer").querySelector("button").disabled = false;
  byID("composer").onsubmit = (event) => {
    event.preventDefault();
    const text = input.value;
    input.value = "";
    showError(null);
    chat.send({ conv, text }).catch((error) => {
      input.value ||= text; // lets the user correct a message that the before-send webhook has rejected
      showError(error);
    });
  };
}

start().catch(showError);
