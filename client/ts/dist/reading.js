import { contentOf } from "./content.js";
import { structureOf } from "./message.js";
import { isLiving } from "./state/entries.js";
import { userGroupsOf } from "./state/user-groups.js";
import { streamTimeout } from "./stream.js";
const lookEvery = 250; // ms
const looksToSee = 3; // consecutive looks, which span half a second
const edgeSlack = 4; // px
const bottomSlack = 48; // px
/** Returns whether a message mentions the user, directly, through a user group or with everyone else. */
export function mentionsUser(client, message) {
    const { mentions, everyone } = structureOf(message);
    return everyone === "all" || userGroupsOf(client).includeMe(mentions);
}
/** Returns whether a message may be in the user's inbox, as a mention or as a reply in a thread that they follow. */
function isAddressed(timeline, message) {
    const { client, row: { answer = 0, seen } } = timeline;
    if (seen?.includes(message.seq))
        return false;
    const mayBeFollowed = timeline.key === timeline.id && !!message.target && message.seq <= answer; // the row names only the latest such reply
    return mayBeFollowed || mentionsUser(client, message);
}
/** Returns whether a message is still being streamed, so that nobody can have seen all of it. */
function isGrowing(client, message) {
    const { more, updated } = contentOf(message, message.note);
    return more && client.now() < updated + streamTimeout;
}
/**
 * Marks what a person reads in a conversation or thread, until the returned function is called. `look` returns undefined while nobody can
 * see the list. `lost` is called while the list has passed unread messages automatically, for example because they arrived in a hidden tab.
 */
export function trackReading(timeline, look, lost) {
    const { client, log, reads } = timeline;
    let looks = new Map(); // for each unread message that has been on the screen, how long
    let looksAtEnd = 0;
    let informed = false; // the reader has been where the unread messages begin, and has been watching since
    let unattended = true; // if the list has passed unread messages, that was not the reader's choice
    let answering = false; // the list is on its way to a message that the reader has sent, which is no decision to skip the others
    let watchedUpTo = Infinity; // the newest entry at the previous look
    let opened = false;
    let target;
    let lastSent = timeline.unsent.at(-1)?.id;
    const isSeen = ({ seq }) => looks.get(seq) >= looksToSee;
    const noticeJump = () => {
        if (!log.target || log.target === target)
            return;
        target = log.target;
        informed = log.target.seq === reads.position + 1;
        unattended = answering = false;
        looksAtEnd = 0;
    };
    const noticeSending = () => {
        const message = timeline.unsent.at(-1);
        if (!message || message.id === lastSent)
            return;
        lastSent = message.id;
        answering = true;
        informed = unattended = false;
        looksAtEnd = 0;
    };
    const stops = [log.listen(noticeJump), timeline.listen(noticeSending)];
    noticeJump();
    const timer = setInterval(() => {
        noticeJump(); // the log reports a jump only when its messages have arrived
        const read = reads.position;
        // Measuring slows down scrolling, so it pauses while there is nothing to read.
        if (informed && opened && read >= log.high && !reads.skipped && !reads.owesReceipt && client.current && !globalThis.document?.hidden)
            return;
        const view = read === undefined ? undefined : look();
        const watching = !!view && client.current && timeline.status === "live";
        if (!watching)
            informed = false;
        informed ||= watching && !answering && read >= watchedUpTo;
        watchedUpTo = watching ? log.high : Infinity;
        const unread = view ? unreadIn(timeline, view.rows, read) : [];
        const growing = unread.find((message) => isGrowing(client, message))?.seq ?? Infinity;
        looks = countLooks(looks, view?.visible.filter((seq) => seq !== growing) ?? [], read ?? 0);
        looksAtEnd = view?.atEnd && log.atNewest ? looksAtEnd + 1 : 0;
        if (!view)
            return void (unattended ||= !reads.skipped);
        if (watching && !opened)
            reads.clearFlag();
        opened ||= watching;
        const { rows, visible } = view;
        const lastRow = rows.at(-1) ?? 0;
        const loaded = reads.reached;
        const next = unread.find((message) => !isSeen(message));
        const showsNext = !!next && (visible.includes(next.seq) || visible.includes(rows[rows.indexOf(next.seq) - 1]));
        const atFirstUnread = loaded && (next ? showsNext : log.atNewest);
        informed ||= watching && !answering && atFirstUnread;
        const passed = !loaded || (!!next && next.seq < (visible[0] ?? (view.atEnd ? Infinity : 0)));
        unattended = view.atEnd && (unattended || !passed);
        const isUnseenPersonal = (one) => one.seq <= lastRow && !looks.has(one.seq) && (timeline.direct || isAddressed(timeline, one));
        const hidesPersonal = () => (loaded ? unread.some(isUnseenPersonal) : reads.mayBePersonal);
        const mayEnd = informed ? !(passed && view.atEnd && hidesPersonal()) : loaded && !next;
        reads.setSkipped(passed && !mayEnd);
        const endsNow = mayEnd && view.atEnd;
        if (watching && passed && !endsNow)
            for (const one of unread)
                if (isSeen(one) && isAddressed(timeline, one))
                    reads.markSeen(one.seq);
        const settled = looksAtEnd >= looksToSee;
        if (settled)
            [looksAtEnd, answering] = [0, false];
        if (settled && mayEnd) {
            const onlyRows = unread.some(({ seq }) => seq > lastRow) || (timeline.crowded && !reads.count); // a join must not cause a request from everyone
            reads.mark(Math.min(onlyRows ? lastRow : log.high, growing - 1));
        }
        else if (loaded && unread[0] && unread[0] !== next)
            reads.mark(unread.at(next ? unread.indexOf(next) - 1 : -1).seq);
        const isLost = passed && unattended && !informed;
        if (settled && watching && isLost)
            lost?.();
    }, lookEvery);
    return () => {
        for (const stop of stops)
            stop();
        clearInterval(timer);
    };
}
/** Counts one more look at the visible rows. A row that leaves the screen too early keeps its entry, but starts again from 0. */
function countLooks(looks, visible, read) {
    const next = new Map([...looks].map(([seq, count]) => [seq, count < looksToSee ? 0 : count]));
    for (const seq of visible)
        next.set(seq, (looks.get(seq) ?? 0) + 1);
    return new Map([...next].filter(([seq]) => seq > read));
}
/** Returns the loaded messages that the reader has yet to see. Those for which the list has no row cannot be seen. */
function unreadIn({ log, me, other }, rows, read) {
    const rendered = new Set(rows);
    const hasRow = (seq) => rendered.has(seq) || !(rows[0] < seq && seq < rows.at(-1));
    const counts = (entry) => isLiving(entry) && !entry.unreadable && (entry.sender !== me || other === me); // a note to oneself can be scheduled
    return log.entries.filter((entry) => entry.seq > read && counts(entry) && hasRow(entry.seq));
}
/** Measures a scrolling element whose rows have their sequence number in `attribute`. What the page clips or covers is not visible. */
export function measureView(scroller, attribute, hasNewest) {
    if (!scroller?.clientHeight)
        return undefined;
    const box = scroller.getBoundingClientRect();
    const [top, bottom] = [Math.max(box.top, 0), Math.min(box.bottom, innerHeight) + 1];
    const [left, right] = [Math.max(box.left, 0), Math.min(box.right, innerWidth)];
    if (top >= bottom || left >= right)
        return undefined;
    // A panel may cover either side of the messages.
    const isExposed = (y) => [0.25, 0.75].every((share) => {
        const front = scroller.getRootNode().elementFromPoint(left + share * (right - left), y - edgeSlack);
        return scroller.parentElement.contains(front) && front.closest("dialog") === scroller.closest("dialog"); // a message contains its dialogs
    });
    const isClear = [top + 2 * edgeSlack, (top + bottom) / 2, bottom].every(isExposed); // a hit test for each row would take too long
    const [rows, visible] = [[], []];
    for (const row of scroller.querySelectorAll(`[${attribute}]`)) {
        const [seq, end] = [Number(row.getAttribute(attribute)), row.getBoundingClientRect().bottom];
        if (seq)
            rows.push(seq);
        if (seq && end >= top && end <= bottom && (isClear || isExposed(end)))
            visible.push(seq);
    }
    const showsBottom = isClear || isExposed(bottom);
    const following = showsBottom && box.top + scroller.scrollHeight - scroller.scrollTop - bottom < bottomSlack;
    if (!visible.length && !showsBottom)
        return undefined;
    return { rows, visible, atEnd: hasNewest && (following || visible.includes(rows.at(-1))) };
}
