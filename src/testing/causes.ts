// The reasons for a validation error, in the words of k8s.io/apimachinery util/validation/field.

/** An item of `Status.details.causes`. */
export interface FieldCause {
  reason: "FieldValueRequired" | "FieldValueInvalid" | "FieldValueForbidden" | "FieldValueNotSupported";
  message: string;
  field: string;
}

export function required(field: string, detail?: string): FieldCause {
  return { reason: "FieldValueRequired", message: detail ? `Required value: ${detail}` : "Required value", field };
}

export function invalidValue(field: string, value: unknown, detail: string): FieldCause {
  return { reason: "FieldValueInvalid", message: `Invalid value: ${JSON.stringify(value)}: ${detail}`, field };
}

export function immutable(field: string, value: unknown): FieldCause {
  return invalidValue(field, value ?? null, "field is immutable");
}

export function forbidden(field: string, detail: string): FieldCause {
  return { reason: "FieldValueForbidden", message: `Forbidden: ${detail}`, field };
}

export function unsupported(field: string, value: unknown, supported: string): FieldCause {
  const message = `Unsupported value: ${JSON.stringify(value)}: supported values: ${supported}`;
  return { reason: "FieldValueNotSupported", message, field };
}
