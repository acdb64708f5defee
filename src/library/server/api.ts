import type { Env } from "../base/index.ts";

export type AppEnv = Pick<Env, "clock" | "log">;

export interface Page {
  readonly contentType: string;
  readonly body: Buffer;
}
