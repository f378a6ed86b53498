import { useEffect } from "../ui/view.js";
import { isUserActive } from "../../sdk/activity.js";
import { measureView, trackReading } from "../../sdk/reading.js";

/**
 * Marks what the user sees of a conversation or thread as read.
 * @param {import("../../sdk/state/live-timeline.js").LiveTimeline} timeline
 * @param {{current: any}} at the reference that its `Timeline` component fills
 */
export function useReading(timeline, at) {
  const look = () => (isUserActive() ? measureView(at.current?.scroller.current, "data-seq", at.current?.reachesNewest()) : undefined);
  useEffect(() => trackReading(timeline, look), [timeline]);
}
