/** Returns whether a panel hides the open conversation: on a phone, or beside a page such as the search results. */
export const isCovered = () => !!document.querySelector(matchMedia("(max-width: 759px)").matches ? ".side" : ".split .side");
