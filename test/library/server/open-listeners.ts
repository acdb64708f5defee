import { onTestFinished } from "vitest";
import { type ListenerUrls, openListeners } from "../../../src/library/server/index.ts";
import { testEnv } from "./env.ts";

type Options = Parameters<typeof openListeners>[0];

/** Opens listeners until the end of the test. By default, every token is allowed. */
export async function openForTest(listeners: Options["listeners"], options: Partial<Options>): Promise<ListenerUrls> {
  const opened = await openListeners({
    listeners,
    security: {},
    certDirSetBy: "--metrics-cert-dir",
    reviewer: {
      create: async (_resource, draft) => ({ ...draft, status: { authenticated: true, allowed: true } }) as never,
    },
    env: testEnv(),
    ...options,
  });
  onTestFinished(() => opened.close());
  return opened.urls;
}
