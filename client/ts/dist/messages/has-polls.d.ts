/** Returns whether a conversation can have polls. */
export declare const hasPolls: (conv: string, has: (feature: string) => boolean) => boolean;
