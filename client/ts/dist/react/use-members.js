"use client";
import { useEffect, useState } from "react";
import { ranks } from "../access.js";
import { addMembers, defaultRole } from "../conversations.js";
import { findMembers } from "../people.js";
import { debounce } from "../search/debounce.js";
import { matcherOf } from "../search/people.js";
import { peopleOf } from "../state/people.js";
import { useChat, useConnection } from "./provider.js";
import { usePermissions } from "./use-permissions.js";
import { useTimeline } from "./use-timeline.js";
const pageRows = 60;
const rowsMax = 500; // the search finds the others
const typingPause = 150; // ms
/** Returns the members of a conversation who match a text. Without a connection, it searches those whom the device knows. */
export function useMembers(conv, text = "") {
    const [chat, { info }, may] = [useChat(), useTimeline(conv), usePermissions(conv)];
    const [limit, setLimit] = useState(pageRows);
    const [answer, setAnswer] = useState(); // null after a failure
    const query = text.trim();
    const remote = useConnection().phase === "online" && (!!query || (info?.member_count ?? 0) > pageRows);
    useEffect(() => {
        if (!remote)
            return setAnswer(undefined);
        return debounce(query ? typingPause : 0, () => findMembers(chat, conv, query, { limit }).catch(() => null), setAnswer);
    }, [chat, conv, query, limit, remote, info]);
    const [matches, people] = [matcherOf(query), peopleOf(chat).getSnapshot()];
    const local = (info?.members ?? []).filter(({ user }) => matches(`${people.get(user)?.name ?? ""} ${user}`));
    const members = answer?.members ?? local.sort((a, b) => ranks.indexOf(a.role) - ranks.indexOf(b.role)).slice(0, limit);
    const hasMore = (answer?.matches ?? local.length) > members.length;
    const mayRemove = (role) => (role === "owner" || role === "admin" ? may.removeAdmins : may.removeWriters);
    const mayPromote = (role) => may.changeRoles && role !== "owner";
    return {
        members: members.map(({ user, role }) => ({ user, role, removable: user !== chat.user && mayRemove(role), promotable: mayPromote(role) })),
        more: hasMore && limit < rowsMax ? () => setLimit(Math.min(rowsMax, limit + pageRows)) : undefined,
        partial: hasMore ? limit >= rowsMax : answer ? !!answer.partial : !!info && info.members.length < info.member_count,
        waiting: !info || (remote && answer === undefined),
        // Adding someone who has joined since they were chosen would change their role.
        add: may.invite && info
            ? (users) => addMembers(chat, conv, users.filter((id) => !info.members.some(({ user }) => user === id)), defaultRole(info))
            : undefined,
        remove: (user) => chat.members(conv, [{ user, role: "none" }]),
        makeOwner: (user) => chat.members(conv, [{ user, role: "owner" }]),
    };
}
