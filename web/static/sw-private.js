// The service worker for users who have an encrypted conversation. It shows a message's text if this device can decrypt it.
import { BrowserDeviceStore, openNotice } from "./sdk/sealed/notice.js";
import { Session } from "./sdk/session.js";
import { kept } from "./js/notifications/shared.js";
import { work } from "./worker.js";

work(async (notice) => {
  const session = await Session.saved(location.origin, kept).catch(() => undefined);
  return openNotice(new BrowserDeviceStore(), notice, session);
});
