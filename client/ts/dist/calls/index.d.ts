/**
 * Voice and video calls for browsers, without a user interface. They require the server feature `calls`. Start with {@link joinCall} and
 * {@link watchIncomingCalls}.
 *
 * @packageDocumentation
 */
export { listDevices, type DeviceChoice, type DeviceKind } from "./capture.js";
export { joinCall, type JoinedCall, type JoinOptions } from "./joined-call.js";
export { watchIncomingCalls, type IncomingCall } from "./ringing.js";
export { declineCall } from "./signaling.js";
export type { CallState, Participant } from "./state.js";
