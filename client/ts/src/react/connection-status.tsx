"use client";
import type { ReactElement } from "react";
import { useComponents } from "./config.js";
import { useChat } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { useConnectionNotice } from "./use-connection-status.js";

/** A notice that is visible while the client is not connected. */
export function ConnectionStatus(): ReactElement {
  const [chat, format, { text, stopped }] = [useChat(), useFormat(), useConnectionNotice()];
  return (
    <div className="chatnode chatnode-status" role="status">
      {text && (
        <p className="chatnode-reset">
          {text}{stopped && <> <button type="button" className="chatnode-link" onClick={() => chat.reconnect()}>{format.text("retry")}</button></>}
        </p>
      )}
    </div>
  );
}

/** Renders the application's notice, the built-in one, or nothing if the feature is turned off. */
export function ConfiguredStatus(): ReactElement | null {
  const { ConnectionStatus: Status = ConnectionStatus } = useComponents();
  return useFeature("connectionStatus") ? <div className="chatnode-connection"><Status /></div> : null;
}
