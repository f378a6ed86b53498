/** Whether this page is the frame on another site; see embed/frame.js. */
export const embedded = globalThis.location?.pathname === "/embed";
