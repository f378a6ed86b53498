/** How often to call {@link Liveness.tick}, in ms. */
export const tickEvery = 500;
const firstStatusTicks = 8000 / tickEvery; // includes trying TCP
const overdueTicks = 1500 / tickEvery;
const silenceTicks = 3000 / tickEvery;
/**
 * Decides when a connection is dead, which browsers take up to 30 seconds to report. It counts ticks instead of reading the clock, so that a
 * page that was too busy to handle messages does not blame the connection.
 */
export class Liveness {
    #connected = false;
    #sinceStatus = 0;
    #sinceAnything = 0;
    #bytes = Infinity; // at the previous count since the last status
    /** Records a status from the SFU. */
    heardStatus() {
        this.#connected = true;
        this.#sinceStatus = this.#sinceAnything = 0;
        this.#bytes = Infinity;
    }
    /** Records how many bytes the connection has received. A lossy link can drop several statuses in a row while its audio is fine. */
    counted(bytes) {
        if (bytes > this.#bytes)
            this.#sinceAnything = 0;
        this.#bytes = bytes;
    }
    /** Advances the time. After "doubtful", the caller reports the received bytes with {@link counted}. */
    tick() {
        this.#sinceStatus++;
        this.#sinceAnything++;
        if (!this.#connected)
            return this.#sinceStatus >= firstStatusTicks ? "dead" : "alive";
        if (this.#sinceAnything >= silenceTicks)
            return "dead";
        return this.#sinceStatus >= overdueTicks ? "doubtful" : "alive";
    }
}
