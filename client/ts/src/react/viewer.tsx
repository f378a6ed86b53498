"use client";
import { useEffect, useLayoutEffect, useRef, useState, type KeyboardEvent, type ReactElement, type SyntheticEvent, type TouchEvent } from "react";
import { kindOf } from "../media/kinds.js";
import { pauseOthers } from "../media/playback.js";
import { cleanName } from "../media/prepare.js";
import type { MessageFile } from "../media/uploads.js";
import { useModal } from "./dialog.js";
import { IconButton } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { failureText, usePhoto, useSave } from "./use-media.js";
import { usePlayback } from "./use-playback.js";

const swipePixels = 80;

/** The props of `PhotoViewer`. */
export interface PhotoViewerProps {
  conv: string;
  /** The photos and videos of one message. */
  files: readonly MessageFile[];
  /** The position of the one to show first. */
  index: number;
  onClose(this: void): void;
}

/** The viewer is rendered inside a message, which must not react to its events. */
const contain = (event: SyntheticEvent) => event.stopPropagation();

export function PhotoViewer({ conv, files, index, onClose }: PhotoViewerProps): ReactElement {
  const format = useFormat();
  const modal = useModal(onClose);
  const [position, setPosition] = useState(index);
  const [zoomed, setZoomed] = useState(false);
  const touched = useRef<{ clientX: number; clientY: number }>(undefined);
  const at = position % files.length;
  const file = files[at]!;
  const name = cleanName(file.attachment.name);
  const video = kindOf(file.attachment) === "video";
  const { save, busy, failure } = useSave(conv, file);
  const move = (step: number) => {
    setPosition(at + step + files.length);
    setZoomed(false);
  };
  const moveRight = (step: number) => move(getComputedStyle(modal.ref.current!).direction === "rtl" ? -step : step);
  useEffect(() => {
    const dialog = modal.ref.current!;
    if (!dialog.contains(document.activeElement)) dialog.querySelector<HTMLElement>("[data-autofocus]")!.focus(); // the focused element was replaced
  }, [at, modal.ref]);
  const onKeyDown = (event: KeyboardEvent<HTMLDialogElement>) => {
    contain(event);
    modal.onKeyDown!(event);
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (step && !zoomed && !(event.target instanceof HTMLVideoElement)) moveRight(step);
  };
  const onTouchStart = ({ touches }: TouchEvent) => {
    const pinched = touches.length > 1 || (visualViewport?.scale ?? 1) > 1;
    touched.current = pinched || zoomed || video ? undefined : { clientX: touches[0]!.clientX, clientY: touches[0]!.clientY };
  };
  const onTouchEnd = ({ changedTouches: { 0: touch } }: TouchEvent) => {
    if (!touched.current || !touch) return;
    const [x, y] = [touch.clientX - touched.current.clientX, touch.clientY - touched.current.clientY];
    if (Math.abs(x) > Math.max(swipePixels, Math.abs(y))) moveRight(-Math.sign(x));
    else if (y > swipePixels) onClose();
  };
  return (
    <dialog {...modal} className="chatnode chatnode-viewer" data-chatnode-theme="dark" aria-label={format.text("photoViewer")} onKeyDown={onKeyDown}
      onTouchStart={onTouchStart} onTouchEnd={onTouchEnd} onContextMenu={contain} onPointerDown={contain} onClick={contain}>
      <div className="chatnode-header">
        <h2 className="chatnode-reset"><bdi>{name}</bdi></h2>
        {!video && <IconButton icon="search" label={format.text(zoomed ? "zoomOut" : "zoomIn")} onClick={() => setZoomed(!zoomed)} />}
        <IconButton icon="download" label={format.text("download", { name })} aria-busy={busy} onClick={save} />
        <IconButton icon="close" label={format.text("close")} data-autofocus onClick={onClose} />
      </div>
      {video ? <Video key={at} conv={conv} file={file} /> : <Original key={at} conv={conv} file={file} zoomed={zoomed} onZoom={() => setZoomed(!zoomed)} />}
      {failure && <p className="chatnode-error" role="alert">{failureText(format, failure)}</p>}
      {file.attachment.alt && <p className="chatnode-reset" dir="auto">{file.attachment.alt}</p>}
      {files.length > 1 && (
        <div className="chatnode-pager">
          <IconButton icon="back" className="chatnode-icon" label={format.text("previousPhoto")} onClick={() => move(-1)} />
          <span role="status">{format.text("mediaPosition", { position: at + 1, total: files.length })}</span>
          <IconButton icon="next" label={format.text("nextPhoto")} onClick={() => move(1)} />
        </div>
      )}
    </dialog>
  );
}

/** A photo. Its thumbnail stands in until the original has loaded. */
function Original({ conv, file, zoomed, onZoom }: { conv: string; file: MessageFile; zoomed: boolean; onZoom(this: void): void }): ReactElement {
  const format = useFormat();
  const stage = useRef<HTMLDivElement>(null);
  const thumbnail = usePhoto(conv, file);
  const { url = thumbnail.url, failure } = usePhoto(conv, file, { original: true });
  useLayoutEffect(() => {
    const element = stage.current!;
    element.scrollTo((element.scrollWidth - element.clientWidth) / 2, (element.scrollHeight - element.clientHeight) / 2);
    if (zoomed) element.focus(); // so that the arrow keys pan
  }, [zoomed]);
  return (
    <>
      <div ref={stage} className="chatnode-stage" dir="ltr" data-zoomed={zoomed || undefined} tabIndex={zoomed ? 0 : -1} onClick={onZoom}>
        {url && <img src={url} alt={file.attachment.alt || file.attachment.name} draggable={false} />}
        {!url && !failure && <p className="chatnode-notice">{format.text("loading")}</p>}
      </div>
      {failure && <p className="chatnode-error" role="alert">{failureText(format, failure)}</p>}
    </>
  );
}

function Video({ conv, file }: { conv: string; file: MessageFile }): ReactElement {
  const format = useFormat();
  const video = useRef<HTMLVideoElement>(null);
  const { url } = usePhoto(conv, file);
  const { playback, local, failure } = usePlayback(conv, file);
  const ready = !file.source || !!local;
  useEffect(() => void (ready && playback.play(video.current!)), [playback, ready]);
  return (
    <>
      <div className="chatnode-stage">
        <video ref={video} src={local} poster={url} crossOrigin="anonymous" controls playsInline aria-label={file.attachment.alt || file.attachment.name}
          onPlay={({ target }) => pauseOthers(target, ".chatnode audio")} onError={({ currentTarget }) => playback.recover(currentTarget)} />
      </div>
      {failure && <p className="chatnode-error" role="alert">{failureText(format, failure)}</p>}
    </>
  );
}
