// One trial of each sort. test/long/delays/race-library.test.ts has the others.
import { describeReal } from "./harness/index.ts";
import { testGate, testInstallation, testPassedOver, testRace } from "./race-trials.ts";

describeReal("stalewatch race", ["etcd", "kube-apiserver"], () => {
  testRace("duplicate");
  testGate("duplicate", "embedded");
  testInstallation({ inNamespace: true });
  testPassedOver();
});
