// Reads and parses a whole dump, and prints the CPU seconds that it took. Arguments: "json" or "yaml", and the file.
import { readFileSync } from "node:fs";
import { load } from "js-yaml";

const [format, path = ""] = process.argv.slice(2);
const before = process.cpuUsage();
const text = readFileSync(path, "utf8");
const list: unknown = format === "json" ? JSON.parse(text) : load(text);
const { user, system } = process.cpuUsage(before);
if (!Array.isArray((list as { items?: unknown }).items)) throw new Error(`${path} has no items`);
process.stdout.write(`${(user + system) / 1e6}\n`);
