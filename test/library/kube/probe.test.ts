import { describe, expect, it } from "vitest";
import { type ListOptions, probeVersion, resources } from "../../../src/library/kube/index.ts";

const NAME = "metadata.name=stalewatch-test";
const DEFAULT = "metadata.namespace=default";

describe("a probe", () => {
  it.each([
    [resources.nodes, {}, { fieldSelector: NAME }],
    [resources.pods, {}, { fieldSelector: `${NAME},${DEFAULT}` }],
    [resources.pods, { namespace: "shop", labelSelector: "app" }, { fieldSelector: NAME }],
    [resources.pods, { fieldSelector: "spec.nodeName=a" }, { fieldSelector: `spec.nodeName=a,${NAME},${DEFAULT}` }],
    [
      resources.pods,
      { namespace: "shop", fieldSelector: "metadata.name!=a" },
      { fieldSelector: `metadata.name!=a,${NAME}` },
    ],
    // A role with resourceNames allows only this name.
    [resources.pods, { namespace: "shop", fieldSelector: "metadata.name=mine" }, {}],
  ])("lists a single key, and keeps the scope (%#)", async (resource, scope, added) => {
    const requests: (ListOptions | undefined)[] = [];
    const client = {
      async *list(_: unknown, options?: ListOptions) {
        requests.push(options);
        yield { items: [], resourceVersion: "7", last: true };
      },
    };
    expect(await probeVersion(client, resource, scope, {})).toBe("7");
    expect(requests).toEqual([{ ...scope, ...added, limit: 1 }]);
  });
});
