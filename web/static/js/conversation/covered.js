/** Returns whether a panel hides the open conversation: in a narrow window, or beside a page such as the search results. */
export const isCovered = () => !!document.querySelector(matchMedia("(max-width: 999px)").matches ? ".side" : ".split .side");
