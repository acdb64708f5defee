import { describe, expect, it } from "vitest";
import { SelectedWatch } from "../../../src/cli/wait/selected-watch.ts";
import { resolveEnv } from "../../../src/library/base/index.ts";
import { addJob } from "../../jobs/rig.ts";
import { cluster, finish, remove, SECOND, useCluster } from "./wait-rig.ts";

const metadata = { labels: { release: "7" } };

describe("a watch of the Jobs with a label", () => {
  useCluster();

  it.each([true, false])("passes on the deletion of a replaced Job once (finished: %s)", async (isFinished) => {
    addJob(cluster, "a", { metadata });
    if (isFinished) finish("a", "Complete");
    const events: string[] = [];
    const watch = new SelectedWatch({
      names: [],
      selector: "release=7",
      namespace: "default",
      cluster: { transport: cluster.transport() },
      env: resolveEnv({ clock: cluster.clock }),
      onJob: ({ type }) => void events.push(type),
      onPod: () => {},
    });
    await cluster.settle({ advance: SECOND });
    remove("a");
    addJob(cluster, "a", { metadata });
    await cluster.settle({ advance: SECOND });
    await watch.run({ signal: AbortSignal.abort() });
    expect(events).toEqual(["add", "delete", "add"]);
  });
});
