import type { TestNamespace } from "./test-namespace.ts";
import type { Webhooks } from "./webhooks.ts";

/** A set of objects in their own namespace, which has this name. All scenarios run each of these steps together, in this order. */
export interface Setup {
  readonly name: string;
  /** The Job feature that it needs, and the first minor version of Kubernetes that has it by default. */
  readonly needs?: { readonly feature: string; readonly minor: number };
  /** Runs with all controllers. Resolves when they have reacted. */
  create?(namespace: TestNamespace, webhooks: Webhooks): Promise<void>;
  /** Runs without the Job controller. */
  withoutJobController?(namespace: TestNamespace): Promise<void>;
  /** Resolves when all slow reactions have finished. */
  settle?(namespace: TestNamespace): Promise<void>;
  /** Runs without any controller. */
  withoutControllers?(namespace: TestNamespace): Promise<void>;
}

/** A stuck object and the expected finding. */
export interface Scenario extends Setup {
  readonly check: string;
  readonly reason: string;
  /** Defaults to `Job/job`. A name that ends with a hyphen is a prefix. */
  readonly object?: string;
  /** Defaults to the object itself. */
  readonly owner?: string;
  /** Returns the time from the API in RFC 3339 format. Undefined if the API does not contain it. */
  since(namespace: TestNamespace): Promise<string> | undefined;
}

/** For states without a timestamp in the API. */
export const observed = (): undefined => undefined;
