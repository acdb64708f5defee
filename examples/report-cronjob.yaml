# Posts stuck and failed Jobs to a chat every morning, without Prometheus. See docs/install.md.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: stalewatch-report
  namespace: stalewatch
spec:
  schedule: "0 7 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 600
      template:
        spec:
          serviceAccountName: stalewatch
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            seccompProfile: { type: RuntimeDefault }
          containers:
            - name: report
              image: stalewatch
              # The image has no shell.
              command:
                - /usr/local/bin/node
                - --input-type=module
                - --eval
                - |
                  import { spawnSync } from "node:child_process";
                  const args = ["/app/bin/stalewatch.js", "jobs", "--exit-code", "--termination-messages=false"];
                  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", maxBuffer: 2 ** 26 });
                  if (status !== 0) {
                    // What could not be read comes first, because a long table is cut off.
                    const report = status === 10 ? stderr.slice(0, 1000) + stdout : "Stalewatch cannot check the cluster:\n" + stderr;
                    // Text from the cluster must not become a mention or a link.
                    const text = "```\n" + report.slice(0, 3000).replace(/[<>`]/g, "'") + "\n```";
                    const headers = { "content-type": "application/json" };
                    // The error of fetch would print the secret URL.
                    if (!URL.canParse(process.env.WEBHOOK_URL)) throw new Error("WEBHOOK_URL is not a URL");
                    const response = await fetch(process.env.WEBHOOK_URL, { method: "POST", headers, body: JSON.stringify({ text }) });
                    if (!response.ok) throw new Error("the webhook answered " + response.status);
                  }
              env:
                - name: WEBHOOK_URL
                  valueFrom:
                    secretKeyRef: { name: stalewatch-report, key: url }
              resources:
                requests: { cpu: 100m, memory: 128Mi }
                limits: { memory: 512Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
