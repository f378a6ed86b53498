"use client";
// The contents of a tray that has files.
import type { ReactElement } from "react";
import { formatBytes } from "../media/file-size.js";
import type { FileUpload } from "../media/file-upload.js";
import { formatDuration } from "../media/kinds.js";
import { filesMax, trayMax } from "../media/tray.js";
import { fieldNear } from "./composer-field.js";
import { Icon, IconButton } from "./icon-button.js";
import { useFormat } from "./settings.js";
import type { TrayProps } from "./tray.js";
import { usePhoto } from "./use-media.js";
import { useTray } from "./use-tray.js";

export function TrayFiles({ conv, root }: TrayProps): ReactElement {
  const format = useFormat();
  const { tray, uploads, attachments } = useTray(conv, root);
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
