import { t } from "../i18n/translate.js";

// The first match counts, since browsers also name those that they descend from.
const browsers = { Edge: /Edg\//, Opera: /OPR\//, Firefox: /Firefox\//, Chrome: /Chrom(e|ium)\//, Safari: /Safari\// };
const systems = ["Android", "iPhone", "iPad", "Mac", "Windows", "Linux"];

// What this browser is called in the list of devices.
export function deviceName() {
  const agent = navigator.userAgent;
  const browser = Object.keys(browsers).find((name) => browsers[name].test(agent)) ?? "";
  const system = systems.find((name) => agent.includes(name));
  if (!system) return browser || t("device.unknownBrowser");
  const name = browser ? t("device.browserOnSystem", { browser, system }) : t("device.unknownBrowserOnSystem", { system });
  return name.replace(/\p{Bidi_C}/gu, ""); // the server stores the name, so it must be plain text
}
