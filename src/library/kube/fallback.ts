import { isNotFound } from "./errors.ts";
import type { KubeObject } from "./objects.ts";
import type { Resource } from "./resource.ts";

/** Returns the declarations of a resource type, the preferred version first. */
export function withFallbacks(resource: Resource): readonly Resource[] {
  return [resource, ...(resource.fallback ? withFallbacks(resource.fallback) : [])];
}

/** Reads the first version that the API server serves. Each read starts with the preferred one, so it follows an upgrade. */
export function readServed<T extends KubeObject, Item>(
  resource: Resource<T>,
  read: (version: Resource<T>) => AsyncIterable<Item>,
): AsyncIterable<Item> {
  const { fallback } = resource;
  return fallback ? orIfNotFound(read(resource), () => readServed(fallback, read)) : read(resource);
}

async function* orIfNotFound<Item>(
  preferred: AsyncIterable<Item>,
  other: () => AsyncIterable<Item>,
): AsyncGenerator<Item, void, void> {
  let hasStarted = false;
  try {
    for await (const item of preferred) {
      hasStarted = true;
      yield item;
    }
  } catch (error) {
    if (hasStarted || !isNotFound(error)) throw error;
    yield* other();
  }
}
