import type { Plural } from "./plural.js";

/** The English texts of buttons and polls. */
export const controlTexts = {
  choiceIsPublic: "Everyone here can see your choice.",
  newPoll: "Create a poll",
  pollQuestion: "Question",
  pollOption: "Option {number}",
  pollMultiple: "Allow several answers",
  pollChooseOne: "Choose one",
  pollChooseAny: "Choose one or more",
  pollClosed: "Closed",
  pollNotAnonymous: "Votes are not anonymous.",
  pollVotes: { one: "{count} vote", other: "{count} votes" } as Plural,
  closePoll: "Close poll",
  closePollWarning: "Nobody can vote afterward, and the poll cannot be reopened.",
};
