// Reloads the data whose changes the server does not push: the contacts and the notification setting.
const tickEvery = 1000; // ms
const reloadEvery = 300_000; // ms; other clients may change the contacts and the setting

/** @param {import("./model.js").Model} model */
async function loadContacts(model) {
  const { contacts } = await model.session.http("GET", "/v1/contacts");
  model.watchContacts(contacts.map(({ user }) => user));
}

/** Polls while the page is visible and connected. Returns a function that stops it. @param {import("./model.js").Model} model */
export function startPolling(model) {
  let loadedAt = 0;
  const timer = setInterval(() => {
    if (document.hidden || !model.client.current) return;
    if (Date.now() - loadedAt <= reloadEvery) return;
    loadedAt = Date.now();
    Promise.allSettled([loadContacts(model), model.loadGroups()]);
  }, tickEvery);
  return () => clearInterval(timer);
}
