"use client";
import { useMemo, useSyncExternalStore } from "react";
import { accountPermissionsOf, type AccountPermissions, type Grants } from "../access.js";
import { grantsOf } from "../state/grants.js";
import { useChat } from "./provider.js";

/** What rendering on a server assumes. */
export const unknownGrants: Grants = { user: "", features: [], guest: false };

/** Returns what the server's features and the token allow outside of a conversation. */
export function useGrants(): AccountPermissions {
  const store = grantsOf(useChat());
  const grants = useSyncExternalStore(store.subscribe, store.getSnapshot, () => unknownGrants);
  return useMemo(() => accountPermissionsOf(grants), [grants]);
}
