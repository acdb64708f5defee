// Hides credentials in text that comes from a cluster or a log. Start with mask.ts.
export { masked, withMaskedMessages } from "./mask.ts";
export { MASK } from "./shapes.ts";
