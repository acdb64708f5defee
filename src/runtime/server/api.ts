import type { Env } from "../base/index.ts";

export type AppEnv = Pick<Env, "clock" | "log">;

export interface Page {
  readonly contentType: string;
  readonly body: Buffer;
}

/** Any error response. */
export interface ErrorAnswer {
  readonly error: { readonly code: string; readonly message: string };
}
