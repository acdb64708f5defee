/** https://github.com/opencontainers/image-spec/blob/main/config.md */
export interface ImageConfig {
  User?: string;
  Env: string[];
  ExposedPorts: Record<string, object>;
  Entrypoint?: string[];
  Cmd?: string[];
}

/** Docker gives it to each image. */
const PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/** The files, which scripts/image-root.sh creates. */
const CONTENTS: ReadonlySet<string> = new Set(["FROM scratch", "COPY --from=build /image /"]);

/** Returns the settings of the last stage. Throws for an instruction that an image without Docker would lack. */
export function configOf(dockerfile: string): ImageConfig {
  const config: ImageConfig = { Env: [PATH], ExposedPorts: {} };
  const lines = dockerfile.split(/\r?\n/).filter((line) => /^[^#]/.test(line));
  for (const line of lines.slice(lines.findLastIndex((one) => one.startsWith("FROM ")))) {
    const [instruction, ...words] = line.split(" ");
    const value = words.join(" ");
    if (instruction === "USER") config.User = value;
    else if (/^ENV \w+=(?:[^\s"'$\\]*|"[^"$\\]*")$/.test(line)) config.Env.push(value.replaceAll('"', ""));
    else if (/^EXPOSE[ \d]+$/.test(line)) for (const port of words) config.ExposedPorts[`${port}/tcp`] = {};
    else if (instruction === "ENTRYPOINT") config.Entrypoint = JSON.parse(value) as string[];
    else if (instruction === "CMD") config.Cmd = JSON.parse(value) as string[];
    else if (!CONTENTS.has(line))
      throw new Error(`unknown line in Dockerfile: add "${line}" to scripts/release/dockerfile.ts`);
  }
  return config;
}
