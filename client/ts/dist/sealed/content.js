// The encrypted content of a message, edit or reaction.
import { hex } from "../ids.js";
import { decode, fromHex, isUserID, join, list8, need, str32, str8, u32, u64, utf8 } from "./bytes.js";
const fits = (text = "", bytes) => text.length <= bytes && utf8(text).length <= bytes;
const isCount = (n = 0, most) => Number.isInteger(n) && n >= 0 && n <= most;
function isBlob({ file = "", key = "", sha256 = "", size }) {
    const isUpload = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(file) && /[^0-]/.test(file);
    return isUpload && /^[\w-]{42}[AEIMQUYcgkosw048]$/.test(key) && /^[\da-f]{64}$/.test(sha256) && isCount(size, Number.MAX_SAFE_INTEGER);
}
/** Applies the rules of chat/attachment.go, which the server cannot check for encrypted attachments. */
function isAttachment(attachment) {
    const { name, type = "", alt, blur = "", wave = "", width, height, duration_ms, sealed_preview: preview } = attachment;
    const named = !!name && fits(name, 255) && !/[/\\\p{Cc}\u202a-\u202e\u2066-\u2069]/u.test(name);
    const described = /^[!-~]{0,127}$/.test(type) && !/["`<>\\]/.test(type) && fits(alt, 1000) && isCount(width, 1e6) && isCount(height, 1e6);
    const media = blur.length <= 64 && /^[\w+/-]*=*$/.test(blur) && /^[\w+/-]{0,64}$/.test(wave) && isCount(duration_ms, 2 ** 32 - 1);
    return isBlob(attachment) && named && described && media && (!preview || (isBlob(preview) && preview.size <= 128 << 10));
}
/** Validates the content for an entry type. Returns an error code and message, or undefined if it is valid. */
export function faultOf(type, content) {
    const { content_type, text, mentions = [], everyone = "", attachments = [] } = content;
    const onlyText = !content_type && !mentions.length && !everyone && !attachments.length;
    if ((type === "redact" || type === "react") && !(onlyText && fits(text, type === "react" ? 64 : 0))) {
        return ["invalid", "a reaction must be a single emoji, and a deletion must have no content"];
    }
    if ((text.length > 99_999 && [...text].length > 99_999) || !fits(content_type, 64)) {
        return ["too_large", "the message is too long (limits: 99,999 characters of text, 64 bytes of content type)"];
    }
    if (mentions.length > 50 || attachments.length > 10) {
        return ["too_large", "the message has too many mentions or attachments (limits: 50 mentions, 10 attachments)"];
    }
    if (!["", "all", "here"].includes(everyone) || !mentions.every(isUserID)) {
        return ["invalid", "invalid mention: use a valid user ID, or all or here to mention everyone"];
    }
    if (!attachments.every(isAttachment)) {
        return ["invalid", "an attachment in an encrypted conversation must be the result of uploadSealed, with a valid file name added"];
    }
    return undefined;
}
const blobBytes = ({ file, key = "", sha256 = "", size = 0 }) => join(str8(file), decode(key), fromHex(sha256), u64(size));
function fileBytes(a) {
    const described = join(str8(a.name), str8(a.type), u32(a.width ?? 0), u32(a.height ?? 0), str32(a.alt));
    return join(blobBytes(a), described, str8(a.blur), str8(a.wave), u32(a.duration_ms ?? 0), list8(a.sealed_preview ? [blobBytes(a.sealed_preview)] : []));
}
/** Encodes content that has passed `faultOf`. */
export function contentBytes({ content_type, text, mentions = [], everyone, attachments = [] }) {
    return join(str8(content_type), str32(text), list8(mentions.map((user) => str8(user))), str8(everyone), list8(attachments.map(fileBytes)));
}
/** Omits empty fields, as the server's frames do. */
export function present(fields) {
    const kept = {};
    for (const name in fields)
        if (Array.isArray(fields[name]) ? fields[name].length : fields[name])
            kept[name] = fields[name];
    return kept;
}
const readBlob = (r) => ({ file: r.str8(), key: r.name(32), sha256: hex(r.take(32)), size: r.u64() });
function readFile(r) {
    const blob = readBlob(r);
    const described = { name: r.str8(), type: r.str8(), width: r.u32(), height: r.u32(), alt: r.str32(), blur: r.str8(), wave: r.str8(), duration_ms: r.u32() };
    const [preview, more] = r.list(() => readBlob(r));
    need(!more);
    return { ...blob, ...present({ ...described, preview: preview?.size, sealed_preview: preview }) };
}
export function readContent(r) {
    const [content_type, text] = [r.str8(), r.str32()];
    return { text, ...present({ content_type, mentions: r.list(() => r.str8()), everyone: r.str8(), attachments: r.list(() => readFile(r)) }) };
}
