/** The buttons of a message, if the user may reply to it. */
export declare const MessageButtons: import("./lazy.js").LazyPart<import("./use-controls.js").ControlsProps>;
/** The options of a poll, with their votes. */
export declare const PollOptions: import("./lazy.js").LazyPart<import("./use-controls.js").ControlsProps>;
/** A dialog that creates a poll. */
export declare const NewPoll: import("./lazy.js").LazyPart<import("./use-controls.js").NewPollProps>;
