/** A Map with a maximum size, which evicts the key that was set least recently. */
export class Recent extends Map {
    most;
    constructor(most) {
        super();
        this.most = most;
    }
    set(key, value) {
        this.delete(key);
        if (this.size >= this.most)
            this.delete(this.keys().next().value);
        return super.set(key, value);
    }
}
