// The parsers that this project wrote, as their callers use them.
import { Readable } from "node:stream";
import { stringify } from "yaml";
import { readDump } from "../../src/cluster/sources/index.ts";
import { CronSchedule } from "../../src/cluster/objects/index.ts";
import { ExpositionParser } from "../../src/lag/targets/index.ts";
import { parseDuration, parseTime, StalewatchError } from "../../src/library/base/index.ts";
import { KubeClient, resources, type Shape } from "../../src/library/kube/index.ts";
import { bytesField, encode, unknown, varint, watchFrame } from "../library/kube/protobuf-writer.ts";
import { type ScriptedResponse, ScriptedTransport } from "../library/kube/scripted-transport.ts";
import type { Material } from "./inputs.ts";
import { jobsInDump } from "../reports/reports.ts";

export interface Parser extends Material {
  /** Returns what it has understood: objects, samples or times. Throws only errors with a code. */
  parse(chunks: readonly Buffer[]): Promise<readonly unknown[]> | readonly unknown[];
}

const TIME = "2026-06-01T10:00:00Z";
const NOW = Date.parse(TIME) + 3_600_000;

const job = {
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: {
    name: "export",
    namespace: "shop",
    uid: "1",
    resourceVersion: "9",
    creationTimestamp: TIME,
    labels: { app: "shop" },
    annotations: { note: "two\nlines" },
    ownerReferences: [{ apiVersion: "batch/v1", kind: "CronJob", name: "nightly", uid: "2", controller: true }],
  },
  spec: { parallelism: 2, suspend: false, template: { spec: { containers: [{ name: "main", image: "export:1" }] } } },
  status: { startTime: TIME, failed: 1, conditions: [{ type: "Failed", status: "True", lastTransitionTime: TIME }] },
};
const list = { apiVersion: "v1", items: [job, job], kind: "List", metadata: { resourceVersion: "9" } };
const encodedJob = encode(resources.jobs.shape as Shape<unknown>, job);

let response: ScriptedResponse = {};
/** One client reads all inputs, so that its tables of shared values fill up. */
const client = new KubeClient({
  transport: {
    host: "server.test",
    exchange: (request) => new ScriptedTransport(response).exchange(request),
    close: () => Promise.resolve(),
  },
});

async function firstPage(): Promise<readonly unknown[]> {
  for await (const { items } of client.list(resources.jobs)) return items;
  return [];
}

async function events(): Promise<readonly unknown[]> {
  const batches: unknown[][] = [];
  for await (const batch of client.watch(resources.jobs, { resourceVersion: "1", timeoutSeconds: 300 })) {
    batches.push(batch.filter(({ type }) => type !== "UNDECODABLE"));
  }
  return batches.flat();
}

/** Reads the same bytes as a list and as a watch. Fails if both do, or if one has an error without a code. */
async function fromApi(contentType: string, body: readonly Buffer[]): Promise<readonly unknown[]> {
  response = { headers: { "content-type": contentType }, body };
  const results = await Promise.allSettled([firstPage(), events()]);
  const failures: unknown[] = results.flatMap((result) => (result.status === "rejected" ? [result.reason] : []));
  const unexpected = failures.find((failure) => !hasCode(failure));
  if (unexpected !== undefined || failures.length === results.length) throw unexpected ?? failures[0];
  return results.flatMap((result): readonly unknown[] => (result.status === "fulfilled" ? result.value : []));
}

/** The client reports each failure of a body as a lost connection, so the cause counts too. */
export function hasCode(thrown: unknown): boolean {
  if (!(thrown instanceof StalewatchError)) return false;
  return !(thrown.cause instanceof TypeError || thrown.cause instanceof RangeError);
}

const JSON_TOKENS = [
  "{",
  "}",
  "[",
  "]",
  ",",
  ":",
  '"',
  "\\",
  "\n",
  " ",
  "null",
  "-1",
  "1e999",
  '{"a":',
  '"items":[',
  '"__proto__":{},',
  '"metadata":',
];

export const parsers: Readonly<Record<string, Parser>> = {
  protobuf: {
    examples: [
      unknown(Buffer.concat([bytesField(1, bytesField(2, "9")), bytesField(2, encodedJob), bytesField(2, encodedJob)])),
      Buffer.concat(["ADDED", "BOOKMARK", "DELETED"].map((type) => watchFrame(type, encodedJob))),
    ],
    tokens: [
      "k8s\0",
      "\0",
      "\n\0",
      "\x12\0",
      Buffer.of(0x80),
      Buffer.of(0xff),
      varint(-1),
      varint(2 ** 31),
      varint(2 ** 52),
    ],
    parse: (chunks) => fromApi("application/vnd.kubernetes.protobuf", chunks),
  },
  "JSON envelope": {
    examples: [
      JSON.stringify(list),
      ["ADDED", "BOOKMARK", "DELETED"].map((type) => `${JSON.stringify({ type, object: job })}\n`).join(""),
    ],
    tokens: [...JSON_TOKENS, '{"type":"ERROR","object":'],
    parse: (chunks) => fromApi("application/json", chunks),
  },
  "dump splitter": {
    examples: [
      JSON.stringify(list, null, 4),
      `${JSON.stringify(job)}\n${JSON.stringify({ type: "ADDED", object: job })}\n`,
      stringify(list, { indentSeq: false, aliasDuplicateObjects: false }),
      stringify(list),
      `Warning: old\n${stringify(job)}---\n${stringify(job)}`,
    ],
    tokens: [
      ...JSON_TOKENS,
      "- ",
      "\n- ",
      "\n---\n",
      "\nitems:\n",
      "&a ",
      "*a",
      "<<: ",
      "|\n",
      "#",
      "\r",
      "\t",
      "\0",
      "\uFEFF",
      "```\n",
      "Warning: ",
      "\nkind: Job\n",
    ],
    async parse(chunks) {
      const dump = await readDump({ paths: ["-"], stdin: Readable.from(chunks), now: NOW });
      jobsInDump(dump, { all: true });
      return [...dump.snapshot.list(resources.jobs)];
    },
  },
  exposition: {
    examples: [
      '# HELP a A.\n# TYPE a counter\na{b="c\\n",d="e"} 1.5e3 1700000000 # {trace_id="f"} 1\nup +Inf\n# EOF\n',
    ],
    tokens: [
      "{",
      "}",
      '"',
      "\\",
      "\n",
      "\r",
      " ",
      "\t",
      "#",
      ",",
      "=",
      "1",
      ".",
      "e",
      "a",
      "NaN",
      'a="b",',
      "# TYPE ",
      "\na 1",
    ],
    parse(chunks) {
      const parser = new ExpositionParser(() => true);
      for (const chunk of chunks) parser.push(chunk);
      return parser.end().samples;
    },
  },
  cron: {
    examples: [
      "*/5 0-23/2 1,15 jan-dec mon-fri",
      "CRON_TZ=Europe/Berlin 30 2 29 2 ?",
      "0 0 31 4 0",
      "@every 1h30m",
      "@daily",
    ],
    tokens: [
      "*",
      "?",
      "/",
      "-",
      ",",
      " ",
      "0",
      "1",
      "59",
      "+",
      "@",
      "sun",
      "TZ=",
      "0-59,",
      "TZ=Australia/Lord_Howe ",
      "constructor",
    ],
    parse(chunks) {
      const parsed = CronSchedule.parse(Buffer.concat(chunks).toString(), undefined);
      if (!("schedule" in parsed)) return [];
      const next = parsed.schedule.next(NOW);
      if (next !== undefined && !(next > NOW && parsed.schedule.startsAt(next)))
        throw new Error(`${next} is not a start time`);
      return next === undefined ? [] : [next];
    },
  },
  times: {
    examples: [TIME, "2026-06-01 11:00:00.123+02:00", "2026-06-01 11:00 UTC"],
    tokens: ["0", "9", ".", "-", "+", ":", " ", "T", "Z", "UTC"],
    parse(chunks) {
      const parsed = parseTime(Buffer.concat(chunks).toString());
      if (typeof parsed !== "object") return [];
      if (!Number.isFinite(parsed.ms)) throw new Error(`the time is ${parsed.ms}`);
      return [parsed.ms];
    },
  },
  durations: {
    examples: ["1h30m", "2 d 3 h", "300ms", "-1.5s", "0"],
    tokens: ["0", "9", ".", "-", "+", " ", "\u00a0", "ms", "s", "m", "min", "h", "d", "e9", "1s"],
    parse(chunks) {
      const ms = parseDuration(Buffer.concat(chunks).toString());
      if (!Number.isFinite(ms)) throw new Error(`the duration is ${ms}`);
      return [ms];
    },
  },
};
