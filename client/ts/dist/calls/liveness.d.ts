/** How often to call {@link Liveness.tick}, in ms. */
export declare const tickEvery = 500;
/**
 * Decides when a connection is dead, which browsers take up to 30 seconds to report. It counts ticks instead of reading the clock, so that a
 * page that was too busy to handle messages does not blame the connection.
 */
export declare class Liveness {
    #private;
    /** Records a status from the SFU. */
    heardStatus(): void;
    /** Records how many bytes the connection has received. A lossy link can drop several statuses in a row while its audio is fine. */
    counted(bytes: number): void;
    /** Advances the time. After "doubtful", the caller reports the received bytes with {@link counted}. */
    tick(): "alive" | "doubtful" | "dead";
}
