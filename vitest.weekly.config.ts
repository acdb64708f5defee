import { defineConfig } from "vitest/config";
import long from "./vitest.long.config.ts";

const config: ReturnType<typeof defineConfig> = defineConfig({
  ...long,
  test: {
    ...long.test,
    fileParallelism: false, // most of them measure, or need both cores
    projects: [{ extends: true, test: { name: "weekly", include: ["test/weekly/*.test.ts"] } }],
  },
});

export default config;
