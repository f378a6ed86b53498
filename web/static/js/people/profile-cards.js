// Opens the card of a person or user group. Any element does that with data-user="ID" or data-group="HANDLE".
import { html, useLayoutEffect, useState } from "../ui/view.js";
import { lazy } from "../ui/lazy.js";

const GroupCard = lazy(() => import("./group-card.js"), "GroupCard");
const ProfileCard = lazy(() => import("./profile-card.js"), "ProfileCard");

let show;

/** @param {string} user @param {Element | null} beside */
export const showProfile = (user, beside = document.querySelector(".msg:focus-within .bubble, .msg.open .bubble")) => show({ user, beside });

/** @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room | null, go: (path: string) => void, place: object}} props */
export function ProfileCards(props) {
  const [shown, setShown] = useState(null);
  useLayoutEffect(() => {
    const clicked = ({ target }) => {
      const beside = target.closest?.("[data-user], .at[data-group]");
      if (beside) setShown({ ...beside.dataset, beside });
    };
    show = setShown;
    setShown(null);
    addEventListener("click", clicked);
    return () => removeEventListener("click", clicked);
  }, [props.place]);
  return shown && html`<${shown.user ? ProfileCard : GroupCard} key=${shown.user ?? shown.group} ...${props} ...${shown} onClose=${() => setShown(null)} />`;
}
