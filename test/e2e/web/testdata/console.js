// Starts recording the console of a page. takeConsole returns the lines since its last call.
if (!window.takeConsole) {
  const lines = [`navigated to ${location.href}`];
  window.takeConsole = () => lines.splice(0).map((line) => `${line}\n`).join("");
  const record = (...words) => lines.push([new Date().toISOString().slice(11, 23), ...words.map(String)].join(" "));
  for (const level of ["debug", "log", "info", "warn", "error"]) {
    const print = window.console[level];
    window.console[level] = (...values) => {
      record(`console.${level}:`, ...values);
      print(...values);
    };
  }
  const onError = ({ message, error, target }) => record(message ?? `failed to load ${target.src ?? target.href}`, error?.stack ?? "");
  window.addEventListener("error", onError, true);
  window.addEventListener("unhandledrejection", ({ reason }) => record("unhandled rejection:", reason, reason?.stack ?? ""));
  window.addEventListener("securitypolicyviolation", (event) => record(`${event.violatedDirective} blocks ${event.blockedURI}`));
}
