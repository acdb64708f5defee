import { version } from "./files.ts";

/** Everything that a release derives from its repository's address. */
export interface Addresses {
  /** Serves both the web pages and Git, as in https://github.com/OWNER/NAME. */
  readonly repository: string;
  /** The image repository, without a tag. The chart goes into its `charts` subfolder. */
  readonly image: string;
  readonly runbooks: string;
}

/** Rejects credentials, which would end up in the package and in every alert. */
const REPOSITORY = /^(https?:\/\/[\w.:-]+)(\/[\w.-]+\/[\w.-]+?)(?:\.git)?\/?$/;
const REGISTRY = /^[\w.-]+(?::\d+)?$/;

/** Returns undefined unless `repository` looks like https://HOST/OWNER/NAME and `registry` like HOST. */
export function deriveAddresses(repository: string, registry: string): Addresses | undefined {
  const [, origin, path] = REPOSITORY.exec(repository) ?? [];
  if (!origin || !path || !REGISTRY.test(registry)) return undefined;
  return {
    repository: origin + path,
    image: registry + path.toLowerCase(),
    runbooks: `${origin}${path}/blob/v${version}/docs/runbooks`,
  };
}

/**
 * Returns why the release must not be published, if anything. Nothing that's published can be taken back, so a mistyped rehearsal must
 * not reach a real registry. `rehearsal` is the address of its npm registry.
 */
export function refusePublishing(
  { repository, image }: Addresses,
  rehearsal: string | undefined,
  isWorkflow: boolean,
): string | undefined {
  if (rehearsal === undefined)
    return isWorkflow ? undefined : "only the Release workflow can sign and publish: push a tag, or add --rehearse";
  const remote = [repository, `http://${image}`, rehearsal].find((url) => URL.parse(url)?.hostname !== "127.0.0.1");
  return remote === undefined ? undefined : `cannot rehearse with "${remote}": use a stand-in on 127.0.0.1`;
}
