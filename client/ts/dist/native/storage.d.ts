import { type Storage } from "../storage.js";
/** The part of AsyncStorage that the SDK uses. */
export interface StringStore {
    getItem(key: string): Promise<string | null>;
    setItem(key: string, value: string): Promise<void>;
    removeItem(key: string): Promise<void>;
    getAllKeys(): Promise<readonly string[]>;
}
/**
 * A {@link Storage} over React Native's AsyncStorage. It touches only the keys that start with `name` and a dot.
 *
 * On Android, AsyncStorage holds 2 MB per value and 6 MB in total by default. A larger value is therefore rejected with `too_large`, and the
 * offline cache is deleted when anything else, such as an unsent message, does not fit.
 */
export declare class NativeStorage implements Storage {
    #private;
    constructor(store: StringStore, name?: string);
    get(key: string): Promise<unknown>;
    set(key: string, value: unknown): Promise<void>;
    delete(key: string): Promise<void>;
    list(prefix: string): Promise<[string, unknown][]>;
    clear(): Promise<void>;
}
