// Renders the program of the React Native guide, and adds the functions that operate it to those of react-page.js.
import { ChatConfig, ChatScreen } from "@chatnode/client/react-native";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { Text } from "react-native";
import App from "./App.jsx";

const root = createRoot(document.getElementById("root"));
const render = (app) => root.render(<StrictMode><main style={{ position: "fixed", inset: 0, display: "flex" }}>{app}</main></StrictMode>);
const ownHeader = { Header: ({ conv }) => <Text>Own header of {conv}</Text> };
const noList = { MessageList: () => null };
render(<App />);

const plain = (text) => text.replace(/[\u2066-\u2069]/g, "");
const all = (selector) => [...(document.querySelector("[aria-modal]") ?? document).querySelectorAll(selector)].filter((e) => !e.closest("[aria-hidden=true]"));
const labelOf = (node) => (node.ariaHidden ? "" : plain(node.data ?? node.ariaLabel ?? [...node.childNodes].map(labelOf).join("")));
const messagesWith = (text) => all("[data-testid=chatnode-text]").filter((element) => plain(driver.visibleText(element)).includes(text));
const list = () => all("[data-testid=chatnode-messages]")[0];

function onScreen(text) {
  const [row, frame] = [messagesWith(text)[0]?.getBoundingClientRect(), list()?.getBoundingClientRect()];
  return !!row && row.top >= frame.top && row.bottom <= frame.bottom;
}

Object.assign(reactPage, {
  async configure({ replaced, withoutList, ...config }) {
    render(<ChatConfig {...config} components={replaced ? ownHeader : withoutList && noList}><ChatScreen><App /></ChatScreen></ChatConfig>);
    return reactPage.settled();
  },
  async tap(...labels) {
    for (const label of labels) {
      await driver.click(() => {
        const buttons = all("button").filter((button) => labelOf(button).startsWith(label));
        const exact = buttons.filter((button) => labelOf(button) === label);
        return exact.length > 0 ? exact : buttons;
      });
    }
    return true;
  },
  async enter(text) {
    await driver.fill(() => all("textarea, input").slice(0, 1), text); // the form of a new group also has a title
    return true;
  },
  send: (text) => reactPage.enter(text).then(() => reactPage.tap("Send")),
  shows: (...texts) => person.until(() => texts.every((text) => plain(driver.visibleText(document.body)).includes(text))),
  lacks: (text) => person.until(() => !plain(document.body.innerText).includes(text)),
  onScreen: (text) => person.until(() => onScreen(text)),
  /** Holds a message until its menu opens, and returns the menu's entries. */
  async longPress(text) {
    await driver.longPress(() => messagesWith(text), "[role=dialog]");
    return all("button").map(labelOf).filter((label) => !/^(Close|React with)/.test(label)).join(", ");
  },
  /** Scrolls until a message is on the screen, and returns how far a row moved on its own, at most. */
  async scrollUntil(text, step) {
    let drift = 0;
    while (!onScreen(text)) {
      list().scrollTop += step;
      const row = all("[data-testid=chatnode-text]").find((element) => element.getBoundingClientRect().top > 200);
      const { top } = row.getBoundingClientRect();
      await reactPage.settled();
      drift = Math.max(drift, Math.abs(row.getBoundingClientRect().top - top));
    }
    return drift;
  },
  /** Waits until one stored value contains all the texts. */
  stores: (...texts) => person.until(() => Object.values(localStorage).some((value) => texts.every((text) => value.includes(text)))),
});
