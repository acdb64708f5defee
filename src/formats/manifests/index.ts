// Reads YAML and JSON the way kubectl does. Start with manifests.ts.
export { itemsOfList, parseManifests } from "./manifests.ts";
