import { expect, it } from "vitest";
import { frameworkFixes } from "../../../../src/race/trial/report/fixes.ts";

const CLIENT_GO = ["client-go alone", "client-go 0.36 alone"];
const CONTROLLER_RUNTIME = ["controller-runtime 0.20 or later", "controller-runtime 0.25"];
const GO = [...CONTROLLER_RUNTIME, ...CLIENT_GO];

function frameworksOf(agent: string, accept: string, goLibrary?): string[] {
  const fixes = frameworkFixes({ "user-agent": agent, accept }, goLibrary);
  return fixes.flatMap((fix) => /(?<=^With )[^,]+|gate enabled/.exec(fix) ?? []);
}

it.each([
  ["manager/v0.0.0 (linux/amd64) kubernetes/$Format", GO],
  ["node-operator/v0.0.0 (darwin/arm64) kubernetes/$Format/leader-election", GO],
  ["node/v0.0.0 (linux/amd64) kubernetes/$Format", GO],
  ["java-operator/1.2.0", []],
  ["stalewatch-operator", []],
  ["stalewatch", ["gate enabled"]],
  ["kopf/1.45.2", ["kopf"]],
  ["fabric8-kubernetes-client/7.3.1", ["the Java Operator SDK"]],
  ["kubernetes-client-javascript/2.0.1", []],
  ["kubernetes-csharp/19.0.0", []],
  ["Kubernetes Java Client/24.0.0", []],
  ["OpenAPI-Generator/33.1.0/python", []],
  ["Python/3.11 aiohttp/3.12.0", []],
  ["", []],
])("a program with the User-Agent %j gets the fixes of %j", (agent, frameworks) => {
  expect(frameworksOf(agent, "application/json")).toEqual(frameworks);
});

const built = (name, minorVersion?) => ({ name, minorVersion });

it.each([
  ["application/json, */*", undefined, GO],
  ["application/vnd.kubernetes.protobuf, */*", undefined, GO],
  ["application/json", built("client-go"), CLIENT_GO],
  ["application/json", built("client-go", 36), CLIENT_GO],
  ["application/json", built("client-go", 35), CLIENT_GO.slice(0, 1)],
  ["application/json, */*", built("controller-runtime"), CONTROLLER_RUNTIME],
  ["application/json, */*", built("controller-runtime", 25), CONTROLLER_RUNTIME],
  ["application/json, */*", built("controller-runtime", 20), CONTROLLER_RUNTIME.slice(0, 1)],
  ["application/json, */*", built("controller-runtime", 19), []],
])("a program with its own name that accepts %j and is built with %j gets %j", (accept, library, expected) => {
  expect(frameworksOf("java-operator/1.2.0", accept, library)).toEqual(expected);
});
