"use client";
import { useMemo, useSyncExternalStore } from "react";
import { accountPermissionsOf } from "../access.js";
import { grantsOf } from "../state/grants.js";
import { useChat } from "./provider.js";
/** What rendering on a server assumes. */
export const unknownGrants = { user: "", features: [], guest: false };
/** Returns what the server's features and the token allow outside of a conversation. */
export function useGrants() {
    const store = grantsOf(useChat());
    const grants = useSyncExternalStore(store.subscribe, store.getSnapshot, () => unknownGrants);
    return useMemo(() => accountPermissionsOf(grants), [grants]);
}
