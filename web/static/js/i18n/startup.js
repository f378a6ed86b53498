// Selects the language of a page. Each page imports this module first. In the bundle, no later module runs before the catalog has
// arrived, so modules may translate labels at their top level. Changing the language reloads the page.
import { appearance } from "../settings/appearance.js";
import { loadLanguage } from "./load.js";
import { catalog, languages } from "./translate.js";

const wanted = [appearance().language, ...navigator.languages].flatMap((tag) => [tag, tag.split("-")[0]]);
const script = new URL(import.meta.url).pathname; // /assets/VERSION/js/app.js or /assets/VERSION/js/console/app.js

await loadLanguage(wanted.find((tag) => languages.includes(tag)) ?? "en", (name) => fetch(script.replace("js/", "locales/").replace("app.js", name)));
Object.assign(document.documentElement, { lang: catalog.language, dir: catalog.dir });
