import { expect, it } from "vitest";
import { curesOfFramework } from "../../src/race/trial/explain.ts";

const GO = ["controller-runtime 0.25", "client-go 0.36 alone"];

it.each([
  ["manager/v0.0.0 (linux/amd64) kubernetes/$Format", GO],
  ["node-operator/v0.0.0 (darwin/arm64) kubernetes/$Format/leader-election", GO],
  ["node/v0.0.0 (linux/amd64) kubernetes/$Format", GO],
  ["java-operator/1.2.0", GO],
  ["stalewatch-operator", GO],
  ["stalewatch", ["the gate"]],
  ["kopf/1.45.2", ["kopf"]],
  ["fabric8-kubernetes-client/7.3.1", ["the Java Operator SDK"]],
  ["kubernetes-client-javascript/2.0.1", []],
  ["Kubernetes Java Client/24.0.0", []],
  ["OpenAPI-Generator/33.1.0/python", []],
  ["Python/3.11 aiohttp/3.12.0", []],
  ["", []],
])("a program with the User-Agent %j gets the cures of %j", (agent, frameworks) => {
  expect(curesOfFramework(agent).flatMap((cure) => /(?<=^With )[^,]+|the gate/.exec(cure) ?? [])).toEqual(frameworks);
});
