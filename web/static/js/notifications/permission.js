/**
 * Calls `check` once, and again whenever the permission for notifications changes, as it can in the browser's own settings.
 * @param {() => unknown} check @param {AbortSignal} signal ends it
 */
export async function watchPermission(check, signal) {
  const status = await navigator.permissions?.query({ name: "notifications" }).catch(() => {}); // not every browser knows the name
  if (signal.aborted) return;
  if (status) status.addEventListener("change", check, { signal });
  check(); // only now, so that no change is missed
}
