"use client";
// The parts of the composer that attach files.
import { useEffect, useRef, useState, type ReactElement } from "react";
import { acceptFiles } from "../media/drops.js";
import { formatBytes } from "../media/file-size.js";
import type { FileUpload } from "../media/file-upload.js";
import { formatDuration } from "../media/kinds.js";
import { preloadPreparation } from "../media/prepare.js";
import { filesMax, trayMax } from "../media/tray.js";
import { fieldNear } from "./composer-field.js";
import { Icon, IconButton } from "./icon-button.js";
import { lazyPart } from "./lazy.js";
import { useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import { usePhoto } from "./use-media.js";
import { useTray } from "./use-tray.js";

/** The props of {@link Tray} and {@link AttachButton}. */
export interface TrayProps {
  conv: string;
  /** The first message of the thread that the files are for. */
  root?: number;
}

/** The files for the next message, with their progress. */
export function Tray({ conv, root }: TrayProps): ReactElement | null {
  const format = useFormat();
  const { tray, uploads, attachments } = useTray(conv, root);
  if (!uploads.length) return null;
  return (
    <div className="chatnode-tray">
      <ul className="chatnode-reset" aria-label={format.text("attachments", { count: uploads.length })}>
        {uploads.map((upload) => <TrayItem key={upload.key} upload={upload} />)}
      </ul>
      {tray.originalBytes > 0 && (
        <label>
          <input type="checkbox" checked={tray.original} onChange={({ target }) => tray.setOriginal(target.checked)} />
          {format.text("originalQuality", { size: formatBytes(tray.originalBytes, format.locale) })}
        </label>
      )}
      {attachments.length > filesMax && (
        <p className="chatnode-reset" role="status">
          {format.text("splitIntoMessages", { count: Math.ceil(attachments.length / filesMax) })} {uploads.length >= trayMax && format.text("trayFull")}
        </p>
      )}
    </div>
  );
}

function TrayItem({ upload }: { upload: FileUpload }): ReactElement {
  const { conv, attachment, source, state, progress, error } = upload;
  const { name, size = 0, wave, duration_ms } = attachment;
  const format = useFormat();
  const { url } = usePhoto(conv, { attachment, source, upload });
  return (
    <li data-upload={state}>
      {url ? <img src={url} alt="" /> : <Icon icon={wave ? "mic" : "file"} />}
      <div>
        <bdi>{name}</bdi>
        {error && <p className="chatnode-error" role="alert">{format.error(error)}</p>}
        {state === "done" && <small><bdi>{wave ? formatDuration(duration_ms) : formatBytes(size, format.locale)}</bdi></small>}
        {state !== "done" && !error && <progress aria-label={format.text("uploading")} value={progress} />}
      </div>
      {state === "failed" && <button type="button" className="chatnode-link" onClick={() => upload.start()}>{format.text("retry")}</button>}
      <IconButton icon="close" label={format.text("removeFile", { name })} onClick={({ currentTarget }) => {
        fieldNear(currentTarget)?.focus();
        upload.remove();
      }} />
    </li>
  );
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
