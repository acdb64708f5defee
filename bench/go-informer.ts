// Measures what WrapConfig costs a client-go informer under load. The same program runs with and without it, both at once
// and on one real API server, so they receive the same events and whatever else the machine does affects them alike.
// The figure is the CPU time of the whole process for a round of changes, and the goal is at most 1.1 times the twin's.
import { RealCluster } from "../test/real/harness/real-cluster.ts";
import { missingLine, missingTools, requireTool, type Tool } from "../test/real/harness/suites.ts";
import { type Benchmark, compare, type Comparison, medianFigures } from "./benchmark.ts";
import { Child } from "./child.ts";

const TOOLS: readonly Tool[] = ["openssl", "etcd", "kube-apiserver", "client-go-bench"];
const PODS = 200;
const EVENTS = 2_000;
/** Single rounds differ by a tenth. */
const ROUNDS = 9;
const WRITERS = 8;
const PATH = "/api/v1/namespaces/default/pods";
/** A typed factory receives protobuf, and a dynamic one JSON. */
const FACTORIES = ["typed", "dynamic"] as const;

export const goInformer: Benchmark = {
  name: "go-informer",
  missing: () => (missingTools(TOOLS).length > 0 ? missingLine(TOOLS) : undefined),
  async run() {
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await RealCluster.start({ controllerManager: false }));
    await cluster.raw.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } });
    for (let index = 0; index < PODS; index += 1) await cluster.raw.post(PATH, podOf(index));
    const env = { KUBECONFIG: cluster.kubeconfig() };
    const start = (...flags: string[]): Child => stack.use(new Child(requireTool("client-go-bench"), flags, env));
    const pairs = FACTORIES.map((factory) => ({
      factory,
      sides: [start(`--factory=${factory}`, "--wrap"), start(`--factory=${factory}`)],
    }));
    const children = pairs.flatMap(({ sides }) => sides);
    await Promise.all(children.map((child) => child.next()));

    const rounds: Comparison[][] = [];
    for (let round = 0; round < ROUNDS; round += 1) {
      for (const child of children) child.send(String(EVENTS));
      await Promise.all(children.map((child) => child.next()));
      await change(cluster, round);
      const figures = pairs.map(async ({ factory, sides }) => {
        const [ours = 0, twin = 0] = await Promise.all(sides.map((child) => child.next<number>()));
        const name = `Go informer, ${factory} factory: CPU time per event`;
        return compare({ name, unit: "µs", ours, peer: "twin", peerValue: twin, goal: 1.1 });
      });
      rounds.push(await Promise.all(figures));
    }
    return medianFigures(rounds);
  },
};

/** Writes as fast as the API server allows. */
async function change({ raw }: RealCluster, round: number): Promise<void> {
  let next = 0;
  const write = async (): Promise<void> => {
    for (let count = next++; count < EVENTS; count = next++)
      await raw.patch(`${PATH}/web-${count % PODS}`, { metadata: { annotations: { change: `${round}-${count}` } } });
  };
  await Promise.all(Array.from({ length: WRITERS }, write));
}

function podOf(index: number): object {
  const metadata = { name: `web-${index}`, labels: { app: "web", team: "shop" } };
  return { metadata, spec: { containers: [container("web"), container("proxy")] } };
}

function container(name: string): object {
  return {
    name,
    image: `registry.example.com/shop/${name}:1.2.3`,
    env: Array.from({ length: 8 }, (_, number) => ({ name: `SETTING_${number}`, value: `value-${number}` })),
    ports: [{ containerPort: name === "web" ? 8080 : 9090 }],
    resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { memory: "256Mi" } },
  };
}
