// The service worker for users who have an encrypted conversation. It shows a message's text if this device can decrypt it.
import { blank, parseInline } from "./sdk/markdown.js";
import { BrowserDeviceStore, openNotice } from "./sdk/sealed/notice.js";
import { Session } from "./sdk/session.js";
import { kept } from "./js/notifications/shared.js";
import { work } from "./worker.js";

work(async (notice) => {
  const session = await Session.saved(location.origin, kept).catch(() => undefined);
  const text = await openNotice(new BrowserDeviceStore(), notice, session);
  // Struck text keeps its markers, because it would otherwise say the opposite.
  return text && blank(text, parseInline(text).filter(({ kind }) => kind !== "s")).replaceAll("\0", "");
});
