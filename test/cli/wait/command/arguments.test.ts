import { describe, expect, it } from "vitest";
import { targetOf, withConnectionOf } from "../../../../src/cli/wait/command/connection.ts";
import { scopeOf } from "../../../../src/cli/wait/command/programs.ts";

function scope(line: string, env: Record<string, string> = {}) {
  return scopeOf(line.split(" "), env);
}

describe("the command line that wait runs", () => {
  it.each([
    ["helm upgrade a ./b -n shop", "shop"],
    ["helm upgrade -in shop a ./b", "shop"],
    ["helm upgrade -in=shop a ./b", "shop"],
    ["helm upgrade a ./b -n other --namespace=shop", "shop"],
    ["helm upgrade a ./b --description -new", "of-helm"],
    ["helm upgrade a ./b -fnew.yaml", "of-helm"],
    ["/bin/helm3 upgrade a ./b", "of-helm"],
    ["kubectl -nshop create job a -- sh -n x", "shop"],
    ["kubectl logs -f -n shop job/a", "shop"],
    ["kubectl apply -fnew.yaml", undefined],
    ["sh -n deploy.sh", undefined],
  ])("%s has the namespace %s", (line, namespace) => {
    expect(scope(line, { HELM_NAMESPACE: "of-helm" })?.namespace).toBe(namespace);
  });

  it.each([
    ["helm upgrade --install --wait --timeout 5m -f a.yaml --set a=b shop ./chart", "upgrade", "shop"],
    ["helm --kube-context upgrade -n install rollback shop", "rollback", "shop"],
    ["helm install --version 1.0 shop repo/chart", "install", "shop"],
    ["helm install -g ./chart", "install", undefined],
    ["helm upgrade --server-side false shop ./chart", "upgrade", "shop"],
    ["helm install --server-side shop ./chart", "install", "shop"],
    ["helm -v 6 upgrade shop ./chart", "upgrade", "shop"],
    ["helm upgrade --unknown value shop ./chart", "upgrade", undefined],
    ["helm upgrade -x value shop ./chart", "upgrade", undefined],
    ["helm upgrade --unknown=value shop ./chart", "upgrade", "shop"],
    ["helm upgrade --unknown shop ./chart", "upgrade", "shop"],
    ["helm upgrade -i shop ./chart --unknown value", "upgrade", "shop"],
    ["helm install -g --unknown value ./chart", "install", undefined],
    ["helm rollback --wait shop 3", "rollback", "shop"],
    ["helm rollback --unknown value shop", "rollback", undefined],
    ["helm rollback shop --unknown 3", "rollback", undefined],
    ["helm un shop", "uninstall", "shop"],
    ["helm uninstall shop billing", "uninstall", undefined],
  ])("%s is %s of %s", (line, subcommand, release) => {
    expect(scope(line)?.helm).toMatchObject({ subcommand, release });
  });

  it.each([
    ["kubectl apply -f .", true],
    ["oc -v 6 --request-timeout 5s create -f . -oname", true],
    ["kubectl create job a --image b -- migrate --dry-run", true],
    ["kubectl create -f . --dry-run", false],
    ["kubectl create -f . -o yaml", false],
    ["kubectl create -f . --edit", false],
    ["kubectl apply edit-last-applied job/a", false],
    ["kubectl exec -it a -- apply", false],
    ["./deploy.sh apply", false],
  ])("%s has an output that is read: %s", (line, isRead) => {
    expect(scope(line)?.kubectl !== undefined).toBe(isRead);
  });

  it("works in the cluster and the namespace that it names", async () => {
    const line = "helm uninstall a -n shop --kubeconfig /dev/null --kube-apiserver https://b.example.com";
    expect(await targetOf(scope(line))).toEqual({
      connection: { kubeconfig: "/dev/null", server: "https://b.example.com" },
      server: "https://b.example.com",
      namespace: "shop",
    });
  });

  const VARIABLES = { HELM_KUBEAPISERVER: "https://b", HELM_KUBETOKEN: "t", HELM_KUBEASGROUPS: "x,y" };

  it.each([
    ["helm upgrade a ./b --kube-context=prod --kubeconfig k", {}, {}, { context: "prod", kubeconfig: "k" }],
    ["helm upgrade a ./b --kube-context=prod", {}, { context: "own" }, { context: "own" }],
    ["helm upgrade a ./b", VARIABLES, {}, { server: "https://b", token: "t", asGroups: ["x", "y"] }],
    ["helm upgrade a ./b", VARIABLES, { server: "https://own" }, { server: "https://own" }],
    ["helm upgrade a ./b --kube-as-user deployer", {}, {}, {}],
    ["kubectl apply -f . --cluster b --user c", VARIABLES, {}, { clusterName: "b", userName: "c" }],
    [
      "oc apply -s https://b --insecure-skip-tls-verify -f .",
      {},
      { insecureSkipTlsVerify: false },
      { server: "https://b", insecureSkipTlsVerify: true },
    ],
  ])("%s with %j and the flags %j selects its cluster", (line, env, own, connection) => {
    expect(withConnectionOf(scope(line, env), own)).toEqual(connection);
  });
});
