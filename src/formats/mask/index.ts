// mask/: hides credentials in text from a cluster or a log. Start with mask.ts.
export { masked, withMaskedMessages } from "./mask.ts";
export { MASK } from "./shapes.ts";
