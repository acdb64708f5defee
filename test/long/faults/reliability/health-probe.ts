// Measures how long health checks take, in a process of its own, because attacks keep the test busy. Usage: node health-probe.ts URL.
// Prints the milliseconds as JSON when its input ends.
import { Agent, request } from "undici";

const [url = ""] = process.argv.slice(2);
const times: number[] = [];
process.stdin.resume().once("end", () => {
  console.log(JSON.stringify(times));
  process.exit();
});

/** Like the kubelet, uses a new connection for each check. */
const dispatcher = new Agent({ pipelining: 0 });
for (;;) {
  const from = performance.now();
  const isHealthy = await request(url, { dispatcher }).then(
    async ({ statusCode, body }) => (await body.text(), statusCode === 200),
    () => false,
  );
  times.push(isHealthy ? performance.now() - from : 60_000);
  await new Promise((resolve) => {
    setTimeout(resolve, 50);
  });
}
