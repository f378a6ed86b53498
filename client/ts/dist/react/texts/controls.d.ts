import type { Plural } from "./plural.js";
/** The English texts of buttons and polls. */
export declare const controlTexts: {
    choiceIsPublic: string;
    newPoll: string;
    pollQuestion: string;
    pollOption: string;
    pollMultiple: string;
    pollChooseOne: string;
    pollChooseAny: string;
    pollClosed: string;
    pollNotAnonymous: string;
    pollVotes: Plural;
    closePoll: string;
    closePollWarning: string;
};
