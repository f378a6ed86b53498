import type { ReactElement } from "react";

const paths = {
  back: "M15 5l-7 7 7 7",
  close: "M6 6l12 12M18 6L6 18",
  attach: "M12 5v14M5 12h14",
  send: "M12 19V5M6 11l6-6 6 6",
};

/** A button that shows only an icon. */
export function IconButton({ icon, label, onClick }: { icon: keyof typeof paths; label: string; onClick(): void }): ReactElement {
  return (
    <button type="button" className={`chatnode-icon chatnode-${icon}`} aria-label={label} title={label} onClick={onClick}>
      <svg viewBox="0 0 24 24" aria-hidden="true"><path d={paths[icon]} /></svg>
    </button>
  );
}
