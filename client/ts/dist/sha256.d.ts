export declare function sha256(data: Uint8Array): Uint8Array;
/** Computes a hash incrementally. */
export declare class Sha256 {
    private readonly h;
    private rest;
    private length;
    update(data: Uint8Array): void;
    sum(): Uint8Array;
}
