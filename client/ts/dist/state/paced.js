/** Passes items to `take` in batches: the first ones at once, and later ones after `pause` milliseconds. A pause of 0 turns batching off. */
export function paced(take, pause) {
    const waiting = [];
    let timer;
    const flush = () => {
        clearTimeout(timer);
        timer = waiting.length && pause() ? setTimeout(flush, pause()) : undefined;
        if (waiting.length)
            take(waiting.splice(0));
    };
    const add = (items) => {
        waiting.push(...items);
        if (!timer)
            flush();
    };
    return { add, flush };
}
/** Returns a function that passes the result of `read` to `take`, unless the result of a later call has arrived first. */
export function newestOf(read, take) {
    let asked = 0;
    let taken = 0;
    return async (argument) => {
        const turn = ++asked;
        const result = await read(argument);
        if (turn < taken)
            return;
        taken = turn;
        take(result);
    };
}
