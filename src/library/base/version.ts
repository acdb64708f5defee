import manifest from "../../../package.json" with { type: "json" };

/** Version of Stalewatch. An import, not a file that is read, so that it survives bundling. */
export const version: string = manifest.version;
