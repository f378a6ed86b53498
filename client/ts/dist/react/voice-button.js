"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useEffect, useRef } from "react";
import { formatDuration } from "../media/kinds.js";
import { levelsShown } from "../media/recorder.js";
import { bars } from "../media/waveform.js";
import { fieldNear } from "./composer-field.js";
import { IconButton } from "./icon-button.js";
import { useFeature, useFormat } from "./settings.js";
import { useEscape } from "./use-escape.js";
import { usePermissions } from "./use-permissions.js";
import { useVoiceRecorder } from "./use-voice-recorder.js";
/** The button that records a voice note. During a recording, its controls cover the composer. */
export function VoiceButton({ conv, root, onSend }) {
    const [format, wanted, { attach }] = [useFormat(), useFeature("voice"), usePermissions(conv)];
    const { recorder, recording, failure, supported } = useVoiceRecorder(conv, root);
    const latest = useRef(onSend);
    useEffect(() => void (latest.current = onSend));
    if (!recording && !(wanted && attach && supported))
        return null;
    const stop = (keep, send = false) => void recorder.stop(keep).then((kept) => kept && send && latest.current());
    return (_jsxs(_Fragment, { children: [_jsx(IconButton, { icon: "mic", label: format.text("record"), onClick: () => void recorder.start() }), recording && _jsx(Recording, { ...recording, stop: stop }), failure && (_jsxs("p", { className: "chatnode-error chatnode-microphone-error", role: "alert", children: [format.text(failure), " ", _jsx("button", { type: "button", className: "chatnode-link", onClick: () => stop(false), children: format.text("close") })] }))] }));
}
function Recording({ ms, levels, stop }) {
    const format = useFormat();
    const bar = useRef(null);
    useEffect(() => {
        const field = fieldNear(bar.current);
        bar.current.querySelector(".chatnode-send").focus();
        return () => field?.focus();
    }, []);
    const onKeyDown = useEscape(bar, () => () => stop(true));
    return (_jsxs("div", { ref: bar, className: "chatnode-recorder", role: "group", "aria-label": format.text("recording"), onKeyDown: onKeyDown, children: [_jsx(IconButton, { icon: "trash", label: format.text("deleteRecording"), onClick: () => stop(false) }), _jsx("span", { role: "timer", dir: "ltr", children: formatDuration(ms) }), _jsx("div", { className: "chatnode-wave", children: _jsx("svg", { viewBox: `0 0 ${3 * levelsShown} 24`, preserveAspectRatio: "xMaxYMid slice", "aria-hidden": "true", children: _jsx("path", { d: bars(levels, levelsShown - levels.length) }) }) }), _jsx(IconButton, { icon: "send", label: format.text("sendVoiceNote"), onClick: () => stop(true, true) })] }));
}
