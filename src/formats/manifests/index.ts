// manifests/: reads YAML and JSON as kubectl does.
export { itemsOfList, parseManifests } from "./manifests.ts";
