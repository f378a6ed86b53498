"use client";
// The parts of the composer that attach files.
import { useEffect, useRef, useState, type ReactElement } from "react";
import { acceptFiles } from "../media/drops.js";
import { preloadPreparation } from "../media/prepare.js";
import { fieldNear } from "./composer-field.js";
import { IconButton } from "./icon-button.js";
import { lazyPart } from "./lazy.js";
import { useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { useTray } from "./use-tray.js";

/** The props of {@link Tray} and {@link AttachButton}. */
export interface TrayProps {
  conv: string;
  /** The first message of the thread that the files are for. */
  root?: number;
}

const TrayFiles = /* @__PURE__ */ lazyPart(async () => (await import("./tray-files.js")).TrayFiles);

/** The files for the next message, with their progress. */
export function Tray({ conv, root }: TrayProps): ReactElement | null {
  const { uploads, enabled } = useTray(conv, root);
  const online = useConnection().phase === "online";
  useEffect(() => void (enabled && online && TrayFiles.preload()), [enabled, online]); // so that files also appear during an outage
  return uploads.length ? <TrayFiles conv={conv} root={root} /> : null;
}

/** The button that selects files. It also takes the files that are dropped on or pasted into its conversation or thread. */
export function AttachButton({ conv, root }: TrayProps): ReactElement | null {
  const format = useFormat();
  const { tray, enabled } = useTray(conv, root);
  const online = useConnection().phase === "online";
  const picker = useRef<HTMLInputElement>(null);
  const [dragging, setDragging] = useState(false);
  const take = (files: Iterable<File>) => {
    tray.add(files);
    fieldNear(picker.current)?.focus();
  };
  useEffect(() => {
    const zone = picker.current?.closest<HTMLElement>(".chatnode-pane") ?? picker.current?.parentElement;
    return zone ? acceptFiles(zone, { take, hover: setDragging }) : undefined;
  }, [tray, enabled]);
  useEffect(() => void (enabled && online && preloadPreparation()), [enabled, online]); // so that photos get thumbnails during an outage too
  if (!enabled) return null;
  return (
    <>
      <input ref={picker} type="file" multiple hidden onChange={({ target }) => {
        take(target.files!);
        target.value = ""; // so that the same file can be selected again
      }} />
      <IconButton icon="attach" label={format.text("attach")} onClick={() => picker.current!.click()} />
      {dragging && <div className="chatnode-drop">{format.text("dropHere")}</div>}
    </>
  );
}

/** The button that records a voice note. It is absent until its code has loaded. */
export const VoiceButton = /* @__PURE__ */ lazyPart(async () => (await import("./voice-button.js")).VoiceButton, () => null);
