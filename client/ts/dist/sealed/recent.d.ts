/** A Map with a maximum size, which evicts the key that was set least recently. */
export declare class Recent<K, V> extends Map<K, V> {
    private readonly most;
    constructor(most: number);
    set(key: K, value: V): this;
}
