import { type Env, type Log, messageOf, noopLog, noopMeter, noopTracer, type Span } from "../base/index.ts";

/**
 * Returns the environment with a guard around the logger, meter and tracer of the user: if one of them throws, reconciles continue
 * without it. The first problem of each is reported to the log, and that of the logger to standard error.
 */
export function guardTelemetry<E extends Partial<Env> & { readonly log: Log }>(env: E): E {
  const log = guard(env.log, noopLog, (problem) => console.error(`env.log failed, and may lose messages: ${problem}`));
  const report = (part: string) => (problem: string) => log.error("Telemetry failed", { part, problem });
  return {
    ...env,
    log,
    ...(env.meter && { meter: guard(env.meter, noopMeter, report("env.meter")) }),
    ...(env.tracer && { tracer: guard(env.tracer, noopTracer, report("env.tracer")) }),
  };
}

/** Returns an object that forwards to `real`, and that behaves like `noop` where `real` fails. So do the objects that it returns. */
function guard<T extends object>(real: T, noop: T, report: (problem: string) => void): T {
  let isReported = false;
  /** The user's tracer must get its own spans back in `parent`. */
  const originals = new WeakMap<object, object>();

  const attempt = <R>(call: () => R, fallback: R): R => {
    try {
      const result = call();
      if (result instanceof Promise) result.catch(failed);
      return result;
    } catch (error) {
      failed(error);
      return fallback;
    }
  };
  const failed = (error: unknown): void => {
    if (isReported) return;
    isReported = true;
    report(messageOf(error));
  };
  const unwrap = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value;
    const parent = "parent" in value && originals.get(value.parent as object);
    return parent ? { ...value, parent } : value;
  };
  /** `run` is called exactly once, whatever the method does. Its failure is not one of telemetry. */
  const around = <R>(object: object, method: string, run: () => Promise<R>): Promise<R> => {
    const methods = object as Record<string, Span["activate"]>;
    let result: Promise<R> | undefined;
    const runOnce = (): Promise<R> => (result ??= run());
    void attempt(() => methods[method]?.(() => runOnce().then(ignore, ignore)), undefined);
    return runOnce();
  };
  const wrap = <O extends object>(object: O, standIn: O): O => {
    const get = (_target: O, name: string | symbol): unknown => {
      if (name === "activate" || name === "withoutNewTrace")
        return (run: () => Promise<unknown>) => around(object, name, run);
      const replacement: unknown = Reflect.get(standIn, name);
      if (typeof replacement !== "function") return attempt(() => Reflect.get(object, name), replacement);
      return (...args: unknown[]) => {
        const nothing: unknown = Reflect.apply(replacement, standIn, args);
        return attempt(() => {
          const method: unknown = Reflect.get(object, name);
          if (typeof method !== "function") throw new TypeError(`${String(name)} is not a function`);
          const result: unknown = Reflect.apply(method, object, args.map(unwrap));
          if (typeof nothing === "function") return () => attempt(result as () => unknown, undefined);
          return typeof nothing === "object" ? wrap(result as object, nothing as object) : result;
        }, nothing);
      };
    };
    const wrapped = new Proxy(standIn, { get });
    originals.set(wrapped, object);
    return wrapped;
  };
  return wrap(real, noop);
}

function ignore(): void {}
