// Names and addresses inside a node. isolate.sh creates its network, which has no route out and no DNS server.

export const NODE_NAME = "node-1";
export const NODE_ADDRESS = "10.200.0.1";
export const POD_RANGE = "10.244.0.0/24";
export const SERVICE_RANGE = "10.96.0.0/16";
/** The address of the Service `kubernetes`. */
export const API_SERVICE_ADDRESS = "10.96.0.1";

/** The registries that images can name. */
export const REGISTRIES = {
  working: "127.0.0.1:5000",
  /** Responds with 401. */
  unauthorized: "127.0.0.1:5401",
  /** Responds with 429. */
  limited: "127.0.0.1:5429",
  /** Accepts requests, and never finishes a response. */
  hanging: "127.0.0.1:5500",
  /** Nothing listens here. */
  refusing: "127.0.0.1:5999",
} as const;

/** Every node has this image. Its default command sleeps, so it also serves as the sandbox. */
export const BUSYBOX: string = `${REGISTRIES.working}/busybox`;

export function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(":") + 1));
}
