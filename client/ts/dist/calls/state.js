/** Returns whether a conversation's row proves that a call is over. The row may also be older than the call, whose ID is a sequence number. */
export function isOver(id, row) {
    if (row.deleted)
        return true;
    return row.head >= id && row.call?.id !== id;
}
/** Returns which of the other participants' video reaches this device, and whether the SFU withholds any. */
export function videoOf({ seats, screen, video }, ownSeat) {
    const cameras = seats.filter(({ seat, camera }) => camera && seat !== ownSeat).map(({ seat }) => seat);
    const othersShare = screen >= 0 && screen !== ownSeat;
    switch (video) {
        case "off":
            return { cameras: [], screen: false, paused: cameras.length > 0 || othersShare };
        case "screen":
            return { cameras: [], screen: othersShare, paused: cameras.length > 0 };
        default:
            return { cameras, screen: othersShare, paused: false };
    }
}
