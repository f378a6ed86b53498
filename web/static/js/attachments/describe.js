// What kind of file an attachment is, and how it is put into words.
import { structureOf } from "../../sdk/index.js";
import { t } from "../i18n/translate.js";

/** @import { SealedAttachment as Attachment } from "../../sdk/sealed/index.js" */

/** Of a message that is on its way, or in the log. @returns {Attachment[]} */
export const filesOf = (message) => message.attachments ?? structureOf(message).attachments ?? [];

/** "0:12" @param {number} ms */
export function formatDuration(ms = 0) {
  const seconds = Math.round(ms / 1000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}

const shownTypes = /^(image\/(jpeg|png|gif|webp|avif)|video\/(mp4|webm|ogg|quicktime)|audio\/(x-)?(mpeg|mp4|m4a|aac|wav|webm|ogg|flac))(;|$)/;

/**
 * Returns how an attachment is displayed. The media type decides, because the server detects it and many senders measure nothing. A file
 * of another type, such as HEIC, is displayed only if its sender could open it.
 * @param {Attachment} attachment
 * @returns {"photo" | "video" | "audio" | "voice" | "file"}
 */
export function kindOf({ file, type = "", wave, width, height, duration_ms, preview }) {
  if (!file) return "file";
  if (wave) return "voice";
  if (shownTypes.test(type)) return type[0] === "i" ? "photo" : type[0] === "v" ? "video" : "audio";
  if (!width || !height) return "file";
  return duration_ms ? "video" : preview ? "photo" : "file";
}

/** Whether it is shown as a picture. @param {Attachment} file */
export const isVisual = (file) => ["photo", "video"].includes(kindOf(file));

/** Summarizes files in one line: "Photo", "3 photos", "Voice note, 0:12", or a file name. @param {Attachment[]} files */
export function describeFiles(files) {
  const [file] = files;
  if (!file) return "";
  const kind = files.every((other) => kindOf(other) === kindOf(file)) ? kindOf(file) : "file";
  const values = { count: files.length, duration: formatDuration(file.duration_ms) };
  if (files.length > 1)
    return { photo: t("push.photos", values), video: t("push.videos", values), voice: t("push.voiceNotes", values) }[kind] ?? t("push.files", values);
  if (kind === "photo") return t("push.photo");
  if (kind === "video") return file.duration_ms ? t("push.video", values) : t("attachments.video");
  if (kind === "voice") return file.duration_ms ? t("push.voiceNoteWithDuration", values) : t("push.voiceNote");
  return file.name;
}
