/** The number of seats in a call. */
export const seatsMax = 12;
const isSeat = (value) => Number.isInteger(value) && value >= 0 && value < seatsMax;
/** Parses a message of the SFU. Returns undefined for anything but a status, which a later release may send. */
export function parseStatus(text) {
    let message;
    try {
        message = JSON.parse(text);
    }
    catch {
        return undefined;
    }
    if (!Array.isArray(message?.seats))
        return undefined;
    return {
        seats: message.seats.filter((one) => isSeat(one?.seat)).map(({ seat, muted, camera }) => ({ seat, muted: !!muted, camera: !!camera })),
        screen: isSeat(message.screen) ? message.screen : -1,
        video: message.video ?? "large",
    };
}
