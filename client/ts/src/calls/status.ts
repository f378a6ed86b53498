/** The number of seats in a call. */
export const seatsMax = 12;

/** What the SFU tells each participant on the data channel. */
export interface Status {
  /** The seats whose media is connected. */
  seats: { seat: number; muted: boolean; camera: boolean }[];
  /** The seat that has the call's one screen, or -1. */
  screen: number;
  /** How much video this participant's link allows: large or small cameras, only the screen, or none. */
  video: "large" | "small" | "screen" | "off";
}

const isSeat = (value: unknown): value is number => Number.isInteger(value) && (value as number) >= 0 && (value as number) < seatsMax;

/** Parses a message of the SFU. Returns undefined for anything but a status, which a later release may send. */
export function parseStatus(text: string): Status | undefined {
  let message: Partial<Status> | null;
  try {
    message = JSON.parse(text) as Partial<Status> | null;
  } catch {
    return undefined;
  }
  if (!Array.isArray(message?.seats)) return undefined;
  return {
    seats: message.seats.filter((one) => isSeat(one?.seat)).map(({ seat, muted, camera }) => ({ seat, muted: !!muted, camera: !!camera })),
    screen: isSeat(message.screen) ? message.screen : -1,
    video: message.video ?? "large",
  };
}
