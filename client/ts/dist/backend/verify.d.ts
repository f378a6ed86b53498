/** The headers of a request, from the Fetch API or from Node.js. */
export type WebhookHeaders = Headers | Record<string, string | string[] | undefined>;
/**
 * Verifies the Standard Webhooks signature of a request from the before-send webhook or from a cluster webhook, and returns the parsed body. It rejects
 * with the code `unauthenticated` if the signature is invalid or more than 5 minutes old.
 *
 * @param body The body exactly as it was received. JSON that was parsed and encoded again does not verify.
 * @param secrets The webhook's secret, which begins with `whsec_`. Pass the old and the new secret while you rotate it.
 */
export declare function verifyWebhook<T = unknown>(body: string | Uint8Array, headers: WebhookHeaders, secrets: string | string[]): Promise<T>;
