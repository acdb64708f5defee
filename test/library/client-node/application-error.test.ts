import { expect, it } from "vitest";
import { applicationError, isReported } from "../../../src/library/client-node/application-error.ts";
import { requestError } from "../../../src/library/kube/errors.ts";
import { describeFailure, TransportFailure } from "../../../src/library/kube/transport/failure.ts";

const failed = (failure: TransportFailure): unknown =>
  requestError(failure, { verb: "watch", name: "pods" }, undefined);

it.each(["ECONNREFUSED", "ECONNRESET", "UND_ERR_CONNECT_TIMEOUT"])("a network error keeps its code %s", (code) => {
  const cause = Object.assign(new Error("failed"), { code });
  const error = failed(describeFailure(cause, "https://a"));
  expect(isReported(error)).toBe(true);
  expect(applicationError(error)).toMatchObject({ name: "TypeError", message: "fetch failed", code, cause });
});

it.each([
  ["Timeout", false],
  ["ConnectionLost", false],
  ["CredentialsUnavailable", true],
] as const)("our own failure with the reason %s is reported: %s", (reason, expected) => {
  expect(isReported(failed(new TransportFailure(reason, "failed", "")))).toBe(expected);
});
