// The flags of etcd and kube-apiserver on loopback. The harness of the tests starts its servers with them too.
import { UNROUTED_RANGE } from "./service-range.ts";

export function etcdArguments(dataFolder: string, port: number, peerPort: number): readonly string[] {
  const url = `http://127.0.0.1:${port}`;
  const peer = `http://127.0.0.1:${peerPort}`;
  return [
    `--data-dir=${dataFolder}`,
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
    "--unsafe-no-fsync",
    "--log-level=warn",
  ];
}

interface ApiServerPlace {
  readonly etcdUrl: string;
  readonly port: number;
  readonly certFile: string;
  readonly keyFile: string;
  /** The private key that signs the tokens of service accounts. */
  readonly tokenKeyFile: string;
  readonly tokenIssuer: string;
}

/** Returns the flags of kube-apiserver. The caller adds a way to authenticate, such as a token file. */
export function apiServerArguments(place: ApiServerPlace, serviceRange: string = UNROUTED_RANGE): readonly string[] {
  return [
    `--etcd-servers=${place.etcdUrl}`,
    "--bind-address=127.0.0.1",
    "--advertise-address=127.0.0.1",
    `--secure-port=${place.port}`,
    `--tls-cert-file=${place.certFile}`,
    `--tls-private-key-file=${place.keyFile}`,
    "--authorization-mode=RBAC",
    "--endpoint-reconciler-type=none",
    `--service-cluster-ip-range=${serviceRange}`,
    `--service-account-issuer=${place.tokenIssuer}`,
    `--service-account-signing-key-file=${place.tokenKeyFile}`,
    `--service-account-key-file=${place.tokenKeyFile}`,
    "--profiling=false",
  ];
}
