"use client";
import { createContext, useCallback, useContext, useEffect, useRef, useState, type ReactElement } from "react";
import type { FileSource } from "../blob.js";
import type { FileUpload } from "../media/file-upload.js";
import { formatBytes } from "../media/file-size.js";
import { boxOf, formatDuration, isVisual, kindOf } from "../media/kinds.js";
import { cleanName } from "../media/prepare.js";
import { attachmentsOf, type MessageFile } from "../media/uploads.js";
import type { Outgoing } from "../message.js";
import type { Attachment as Attached } from "../protocol.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { useComponents } from "./config.js";
import { Icon } from "./icon-button.js";
import { lazyPart } from "./lazy.js";
import { Link } from "./message-text.js";
import { useChat } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { failureText, usePhoto, useSave } from "./use-media.js";

/** The placeholder is optional, so its code loads on demand and a failure is ignored. */
const paintPlaceholder = (canvas: HTMLCanvasElement, hash: string) =>
  import("../media/thumbhash.js").then(({ paintBlur }) => paintBlur(canvas, hash), () => {});

const photoPixels = 280; // the longer side

/** The photos and videos of the message, between which the viewer moves. */
const Album = /* @__PURE__ */ createContext<readonly MessageFile[]>([]);

/** Shows photos and videos on the whole screen. Its code is loaded on demand. */
export const PhotoViewer = /* @__PURE__ */ lazyPart(async () => (await import("./viewer.js")).PhotoViewer);

/** Plays a voice note or an audio file. Its code is loaded on demand. */
export const VoicePlayer = /* @__PURE__ */ lazyPart(async () => (await import("./voice-player.js")).VoicePlayer);

/** The props of {@link Attachments}. */
export interface AttachmentsProps {
  conv: string;
  message: TimelineMessage | Outgoing;
}

/** All attachments of a stored or unsent message. */
export function Attachments({ conv, message }: AttachmentsProps): ReactElement | null {
  const { Attachment: File = Attachment } = useComponents();
  const files = attachmentsOf(useChat(), message);
  const album = files.filter(({ attachment }) => isVisual(attachment));
  if (!files.length) return null;
  return (
    <div className="chatnode-attachments" data-album={album.length > 1 ? (album.length % 2 ? "odd" : "even") : undefined}>
      <Album.Provider value={album}>{files.map((file, i) => <File key={`${i} ${files.length}`} conv={conv} {...file} />)}</Album.Provider>
    </div>
  );
}

/** The props of {@link Attachment}. */
export interface AttachmentProps {
  conv: string;
  attachment: Attached;
  /** The file on this device, while the message is unsent. */
  source?: FileSource;
  /** The file's upload, while a message from a tray is unsent. */
  upload?: FileUpload;
}

/** A photo, video, voice note, file or link to an external file. External files are never loaded automatically, because that would reveal the reader. */
export function Attachment({ conv, attachment, source, upload }: AttachmentProps): ReactElement {
  const { VoicePlayer: Player = VoicePlayer } = useComponents();
  if (!attachment.file && !source) return <p className="chatnode-file"><Link href={attachment.url ?? ""}><bdi>{cleanName(attachment.name)}</bdi></Link></p>;
  const props = { conv, source, upload, attachment: attachment.file ? attachment : { ...attachment, file: "unsent" } };
  const kind = kindOf(props.attachment);
  if (kind === "photo" || kind === "video") return <Photo {...props} />;
  return <>{kind !== "voice" && <FileRow {...props} />}{kind !== "file" && <div className="chatnode-player"><Player {...props} /></div>}</>;
}

function FileRow({ conv, ...file }: AttachmentProps): ReactElement {
  const format = useFormat();
  const { save, busy = false, failure } = useSave(conv, file);
  const { size } = file.attachment;
  const name = cleanName(file.attachment.name); // bidirectional controls could make "gpj.exe" read as "exe.jpg"
  return (
    <>
      <button type="button" className="chatnode-file" title={format.text("download", { name })} aria-busy={busy} onClick={save}>
        <Icon icon="download" />
        <span><bdi>{name}</bdi> {size !== undefined && <small><bdi>{formatBytes(size, format.locale)}</bdi></small>}</span>
      </button>
      {failure && <p className="chatnode-error" role="alert">{failureText(format, failure)}</p>}
    </>
  );
}

/** A thumbnail in a box of its final size, so that nothing moves when it arrives. It is loaded once it is on the screen. */
function Photo({ conv, ...file }: AttachmentProps): ReactElement {
  const { attachment } = file;
  const { name, alt, blur, duration_ms } = attachment;
  const { PhotoViewer: Viewer = PhotoViewer } = useComponents();
  const [format, viewable, album] = [useFormat(), useFeature("photoViewer"), useContext(Album)];
  const button = useRef<HTMLButtonElement>(null);
  const [seen, setSeen] = useState(!!file.source || !!file.upload);
  const [open, setOpen] = useState(false);
  const { url, failure } = usePhoto(conv, file, { enabled: seen });
  const saving = useSave(conv, file);
  const paint = useCallback((canvas: HTMLCanvasElement | null) => void (canvas && paintPlaceholder(canvas, blur!)), [blur]);
  useEffect(() => {
    if (seen || !globalThis.IntersectionObserver) return setSeen(true);
    const near = { root: button.current!.closest(".chatnode-scroller"), rootMargin: "600px" };
    const observer = new IntersectionObserver((entries) => entries.some((entry) => entry.isIntersecting) && setSeen(true), near);
    observer.observe(button.current!);
    return () => observer.disconnect();
  }, [seen]);
  if (failure === "unreadable") return <FileRow conv={conv} {...file} />;

  const video = kindOf(attachment) === "video";
  const label = video ? format.text("videoLabel", { alt: alt || name }) : alt || name;
  const index = album.findIndex((other) => other.attachment.file === attachment.file && other.source === file.source);
  return (
    <>
      <button ref={button} type="button" className="chatnode-photo" style={boxOf(attachment, photoPixels)} aria-busy={saving.busy}
        aria-haspopup={viewable ? "dialog" : undefined} title={viewable ? undefined : format.text("download", { name })}
        onClick={viewable ? () => setOpen(true) : saving.save}>
        {url && <img src={url} alt={label} draggable={false} />}
        {!url && !failure && (blur ? <canvas ref={paint} role="img" aria-label={label} /> : <bdi>{cleanName(name)}</bdi>)}
        {failure && failureText(format, failure)}
        {video && <span className="chatnode-duration" dir="ltr"><Icon icon="play" />{!!duration_ms && formatDuration(duration_ms)}</span>}
      </button>
      {saving.failure && <p className="chatnode-error" role="alert">{failureText(format, saving.failure)}</p>}
      {open && <Viewer conv={conv} files={index < 0 ? [file] : album} index={Math.max(0, index)} onClose={() => setOpen(false)} />}
    </>
  );
}
