// Types whose caches keep all fields. The interfaces name the common fields.
import type { Condition, ObjectMeta, Open } from "../objects.ts";

export interface Service {
  metadata: ObjectMeta;
  spec: Open & {
    type?: string;
    selector?: Record<string, string>;
    clusterIP?: string;
    ports?: (Open & { port: number; name?: string; protocol?: string; targetPort?: number | string })[];
  };
  status: { loadBalancer?: { ingress?: (Open & { ip?: string; hostname?: string })[] }; conditions?: Condition[] };
}

export interface ServiceAccount extends Open {
  metadata: ObjectMeta;
  automountServiceAccountToken?: boolean;
  imagePullSecrets?: { name?: string }[];
}

export interface Secret {
  metadata: ObjectMeta;
  type?: string;
  /** The values are in base64. */
  data?: Record<string, string>;
  /** Plain values, which only a write can have. */
  stringData?: Record<string, string>;
  immutable?: boolean;
}

export interface Namespace {
  metadata: ObjectMeta;
  spec: { finalizers?: string[] };
  status: { phase?: string; conditions?: Condition[] };
}

export interface Node {
  metadata: ObjectMeta;
  spec: Open & {
    unschedulable?: boolean;
    providerID?: string;
    taints?: (Open & { key: string; value?: string; effect: string })[];
  };
  status: Open & {
    conditions?: Condition[];
    addresses?: { type: string; address: string }[];
    capacity?: Record<string, string>;
    allocatable?: Record<string, string>;
  };
}

export interface PersistentVolumeClaim {
  metadata: ObjectMeta;
  spec: Open & {
    accessModes?: string[];
    resources?: { requests?: Record<string, string>; limits?: Record<string, string> };
    storageClassName?: string;
    volumeMode?: string;
    volumeName?: string;
  };
  status: Open & { phase?: string; capacity?: Record<string, string>; conditions?: Condition[] };
}
