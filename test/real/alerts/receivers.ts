import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { Alertmanager } from "../harness/index.ts";

/** The body of a webhook request from Alertmanager. */
export interface Notification {
  readonly receiver: string;
  readonly groupKey: string;
  readonly status: "firing" | "resolved";
  readonly alerts: readonly (Record<"labels" | "annotations", Readonly<Record<string, string>>> &
    Record<"status" | "startsAt" | "endsAt", string>)[];
}

export interface Receivers extends AsyncDisposable {
  readonly alertmanager: Alertmanager;
  /** Everything that any receiver got, in order. */
  readonly notifications: Notification[];
}

/** Starts an Alertmanager with a webhook for all its receivers. */
export async function startReceivers(config: { readonly receivers: readonly object[] }): Promise<Receivers> {
  const stack = new AsyncDisposableStack();
  const notifications: Notification[] = [];
  const webhook = createServer((request, response) => {
    void json(request).then((body) => response.end(void notifications.push(body as Notification)));
  });
  await once(stack.use(webhook).listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}`;
  const receivers = config.receivers.map((receiver) => ({ ...receiver, webhook_configs: [{ url }] }));
  const alertmanager = stack.use(await Alertmanager.start({ ...config, receivers }));
  return { alertmanager, notifications, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}
