/** Marks the owner as alive until the function that it returns is called. */
export declare function holdOwner(owner: string): () => void;
/** Returns the owners whose tabs have been closed. */
export declare function closedOwners(owners: Set<string>): Promise<Set<string>>;
