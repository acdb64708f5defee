import { describe } from "vitest";
import { accessContract } from "./access.ts";
import { appliesContract } from "./applies.ts";
import { builtInContract } from "./built-in.ts";
import { deletesContract } from "./deletes.ts";
import { listsContract } from "./lists.ts";
import { readsContract } from "./reads.ts";
import { Client, type ContractTarget, fresh } from "./target.ts";
import { watchesContract } from "./watches.ts";
import { writesContract } from "./writes.ts";

/**
 * Tests the behavior that clients rely on, over plain HTTP. Runs against kube-apiserver 1.34 and 1.38, and the embedded server. If they differ, the
 * embedded server is wrong. Each test uses its own namespace.
 */
export function contract(name: string, target: () => ContractTarget): void {
  const client = async (): Promise<Client> => {
    const namespace = fresh("contract");
    const api = new Client(target(), namespace);
    await api.create("/api/v1/namespaces", { metadata: { name: namespace } });
    return api;
  };
  describe(name, () => {
    readsContract(client);
    listsContract(client);
    watchesContract(client);
    writesContract(client);
    appliesContract(client);
    deletesContract(client);
    accessContract(client);
    builtInContract(client);
  });
}
