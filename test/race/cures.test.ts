import { expect, it } from "vitest";
import { curesOfFramework } from "../../src/race/trial/report/cures.ts";

const CLIENT_GO = ["client-go alone", "client-go 0.36 alone"];
const CONTROLLER_RUNTIME = ["controller-runtime 0.20 or later", "controller-runtime 0.25"];
const GO = [...CONTROLLER_RUNTIME, ...CLIENT_GO];

function frameworksOf(agent: string, accept: string, goLibrary?: "client-go" | "controller-runtime"): string[] {
  const cures = curesOfFramework({ "user-agent": agent, accept }, goLibrary);
  return cures.flatMap((cure) => /(?<=^With )[^,]+|the gate/.exec(cure) ?? []);
}

it.each([
  ["manager/v0.0.0 (linux/amd64) kubernetes/$Format", GO],
  ["node-operator/v0.0.0 (darwin/arm64) kubernetes/$Format/leader-election", GO],
  ["node/v0.0.0 (linux/amd64) kubernetes/$Format", GO],
  ["java-operator/1.2.0", []],
  ["stalewatch-operator", []],
  ["stalewatch", ["the gate"]],
  ["kopf/1.45.2", ["kopf"]],
  ["fabric8-kubernetes-client/7.3.1", ["the Java Operator SDK"]],
  ["kubernetes-client-javascript/2.0.1", []],
  ["kubernetes-csharp/19.0.0", []],
  ["Kubernetes Java Client/24.0.0", []],
  ["OpenAPI-Generator/33.1.0/python", []],
  ["Python/3.11 aiohttp/3.12.0", []],
  ["", []],
])("a program with the User-Agent %j gets the cures of %j", (agent, frameworks) => {
  expect(frameworksOf(agent, "application/json")).toEqual(frameworks);
});

it.each([
  ["application/json, */*", undefined, GO],
  ["application/vnd.kubernetes.protobuf, */*", undefined, GO],
  ["application/json", "client-go", CLIENT_GO],
  ["application/json, */*", "controller-runtime", CONTROLLER_RUNTIME],
] as const)("a program with its own name that accepts %j and is built with %s gets %j", (accept, library, expected) => {
  expect(frameworksOf("java-operator/1.2.0", accept, library)).toEqual(expected);
});
