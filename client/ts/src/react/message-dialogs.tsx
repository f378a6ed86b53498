"use client";
import { useState, type ReactElement, type ReactNode } from "react";
import { Dialog } from "./dialog.js";
import { useFormat } from "./settings.js";
import { useRequest } from "./use-request.js";

const reasonMax = 1000; // characters

/** The props of `DeleteDialog`. */
export interface DeleteDialogProps {
  onDelete(this: void): Promise<void>;
  onClose(this: void): void;
}

/** The props of `ReportDialog`. */
export interface ReportDialogProps {
  onReport(this: void, reason: string): Promise<void>;
  onClose(this: void): void;
}

/** Asks for confirmation before a message is deleted. */
export function DeleteDialog({ onDelete, onClose }: DeleteDialogProps): ReactElement {
  const format = useFormat();
  return (
    <Confirmation title={format.text("deleteTitle")} action={format.text("deleteMessage")} request={onDelete} onDone={onClose} onClose={onClose}>
      <p className="chatnode-reset">{format.text("deleteWarning")}</p>
    </Confirmation>
  );
}

/** Asks for the reason of a report, and confirms that it was sent. */
export function ReportDialog({ onReport, onClose }: ReportDialogProps): ReactElement {
  const format = useFormat();
  const [reason, setReason] = useState("");
  const [sent, setSent] = useState(false);
  if (sent) {
    return (
      <Dialog key="sent" title={format.text("reportSent")} onClose={onClose}><p className="chatnode-reset">{format.text("reportSentExplanation")}</p></Dialog>
    );
  }
  return (
    <Confirmation
      title={format.text("reportTitle")} action={format.text("reportMessage")}
      request={() => onReport(reason)} onDone={() => setSent(true)} onClose={onClose}
    >
      <p className="chatnode-reset">{format.text("reportExplanation")}</p>
      <label className="chatnode-reason">
        {format.text("reportReason")}
        <textarea className="chatnode-input" dir="auto" data-autofocus maxLength={reasonMax} value={reason} onChange={(e) => setReason(e.target.value)} />
        <small>{format.text("reportReasonHint")}</small>
      </label>
    </Confirmation>
  );
}

interface ConfirmationProps {
  title: string;
  action: string;
  request(this: void): Promise<void>;
  onDone(this: void): void;
  onClose(this: void): void;
  children: ReactNode;
}

function Confirmation({ title, action, request, onDone, onClose, children }: ConfirmationProps): ReactElement {
  const format = useFormat();
  const { busy, locked, error, run } = useRequest();
  const close = () => locked || onClose();
  const confirm = () => run(request, () => onDone());
  // The buttons use aria-disabled, because a disabled button would lose the focus.
  return (
    <Dialog title={title} onClose={close}>
      {children}
      {error && <p className="chatnode-error" role="alert">{format.error(error)}</p>}
      <div className="chatnode-buttons">
        <button type="button" className="chatnode-button" data-autofocus aria-disabled={locked} onClick={close}>
          {format.text(busy && !locked ? "close" : "cancel")}
        </button>
        <button type="button" className="chatnode-button" data-danger aria-busy={busy} aria-disabled={busy} onClick={confirm}>{action}</button>
      </div>
    </Dialog>
  );
}
