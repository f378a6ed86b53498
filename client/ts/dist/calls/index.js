/**
 * Voice and video calls for browsers, without a user interface. They require the server feature `calls`. Start with {@link joinCall} and
 * {@link watchIncomingCalls}.
 *
 * @packageDocumentation
 */
export { listDevices } from "./capture.js";
export { joinCall } from "./joined-call.js";
export { watchIncomingCalls } from "./ringing.js";
export { declineCall } from "./signaling.js";
