// What the examples leave to the reader. Do not declare the SDK's exports here: an example must import them.
import type { IncomingMessage } from "node:http";
import type { Client, Session } from "@chatnode/client";
import type { Backend, ChangePage } from "@chatnode/client/backend";

declare global {
  const backend: Backend, chat: Client, session: Session, request: IncomingMessage, blob: Blob, tokens: AsyncIterable<string>;
  const node: string, user: string, password: string, token: string, savedCursor: string | undefined;
  const answerButton: HTMLButtonElement, declineButton: HTMLButtonElement, callButton: HTMLButtonElement, hangUpButton: HTMLButtonElement;
  function fetchTokenFromYourServer(): Promise<string>;
  function askForCode(): Promise<string>;
  function render(messages: readonly object[]): void;
  function respond(body: object): void;
  function hasPhoneNumber(text: string): boolean;
  function loadCursor(): Promise<string | undefined>;
  function processAndSave(changes: ChangePage["changes"], cursor: string): Promise<void>;
  const saveInOneTransaction: typeof processAndSave;

  namespace NodeJS {
    interface ProcessEnv {
      BEFORE_SEND_SECRET: string;
      WEBHOOK_SECRET: string;
    }
  }

  // Stand-ins for the web client's own functions, in the guide to translations.
  function t(key: string, values: object): string;
  function rich(key: string, values: object): unknown[];
  function html(strings: TemplateStringsArray, ...values: unknown[]): unknown;
}

// The types of the package standardwebhooks require these headers to be present.
declare module "node:http" {
  interface IncomingHttpHeaders extends Record<"webhook-id" | "webhook-timestamp" | "webhook-signature", string> {}
}
