"use client";
import { jsx as _jsx } from "react/jsx-runtime";
import { createContext, useContext, useMemo } from "react";
import { formatOf } from "./texts.js";
const FormatContext = /* @__PURE__ */ createContext(undefined);
const ComponentsContext = /* @__PURE__ */ createContext(undefined);
let defaultFormat;
/** Sets the language and the parts of the components below it. It is optional. */
export function ChatConfig({ locale, texts, components, children }) {
    const format = useMemo(() => formatOf(locale, texts), [locale, texts]);
    return (_jsx(FormatContext.Provider, { value: format, children: _jsx(ComponentsContext.Provider, { value: components, children: children }) }));
}
/** Returns the functions that format texts and times for the nearest {@link ChatConfig}. */
export const useFormat = () => useContext(FormatContext) ?? (defaultFormat ??= formatOf(undefined));
/** Returns the parts that the application has replaced. */
export const useComponents = () => useContext(ComponentsContext) ?? {};
