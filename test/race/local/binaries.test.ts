import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { downloadedBinaries, namedBinaries } from "../../../src/race/local/index.ts";
import { folderOf } from "../../cluster/sources/files.ts";
import { PLATFORM, STORE } from "../envtest-store.ts";

function download(store: string, version: string, programs = ["etcd", "kube-apiserver"]): string {
  const folder = join(store, "k8s", version);
  mkdirSync(folder, { recursive: true });
  for (const name of programs) writeFileSync(join(folder, name), "");
  return join(folder, "etcd");
}

it.each([
  [{}, undefined],
  [{ TEST_ASSET_ETCD: "/e" }, undefined],
  [{ TEST_ASSET_ETCD: "/e", TEST_ASSET_KUBE_APISERVER: "/k" }, ["/e", "/k"]],
  [{ TEST_ASSET_ETCD: "/e", KUBEBUILDER_ASSETS: "/a" }, ["/e", "/a/kube-apiserver"]],
  [{ TEST_ASSET_ETCD: "", KUBEBUILDER_ASSETS: "/a" }, ["/a/etcd", "/a/kube-apiserver"]],
])("the variables %j name %j", (variables, paths) => {
  expect(namedBinaries(variables)).toEqual(paths && { etcd: paths[0], "kube-apiserver": paths[1] });
});

describe("the store of setup-envtest", () => {
  it("gives its newest complete version for this machine", () => {
    const HOME = folderOf({});
    expect(downloadedBinaries({ HOME })).toBeUndefined();
    download(join(HOME, STORE), `1.9.0-${PLATFORM}`);
    const newest = download(join(HOME, STORE), `1.34.1-${PLATFORM}`);
    download(join(HOME, STORE), `1.35.0-${PLATFORM}`, ["etcd"]);
    download(join(HOME, STORE), "1.36.0-windows-amd64");
    expect(downloadedBinaries({ HOME })?.etcd).toBe(newest);
  });

  it.skipIf(process.platform === "darwin")("is in XDG_DATA_HOME", () => {
    const XDG_DATA_HOME = folderOf({});
    const etcd = download(join(XDG_DATA_HOME, "kubebuilder-envtest"), `1.34.1-${PLATFORM}`);
    expect(downloadedBinaries({ XDG_DATA_HOME })?.etcd).toBe(etcd);
  });
});
