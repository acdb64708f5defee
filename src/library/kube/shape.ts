import type { Condition, ObjectMeta, OwnerReference } from "./objects.ts";

/**
 * The fields of a resource type that caches keep. The compiler checks that they match the interface `T`.
 *
 * Objects are the same whether they arrive as JSON or protobuf. Therefore a plain field is absent if it is zero, empty or false. A
 * pointer field keeps these values, for example `suspend: false`.
 */
export interface Shape<T> {
  readonly fields: readonly Field[];
  /** Never set. Only tells the compiler about `T`. */
  readonly phantom?: T;
}

type Scalar = "string" | "int" | "bool" | "time" | "microTime";

export interface Field {
  readonly name: string;
  /** Protobuf field number (k8s.io/api, generated.proto). 0 for custom resources. */
  readonly number: number;
  readonly type: Scalar | "message" | "map";
  readonly repeated: boolean;
  /** The field is a pointer in Go, so unset and zero differ. */
  readonly pointer: boolean;
  /** Set for a message. */
  readonly shape?: Shape<unknown>;
  /** If it is missing, a message is `{}` and a string is empty. */
  readonly required?: boolean;
  /** Keys of a map that are not kept, because they are large and unused. */
  readonly drop?: readonly string[];
  /** The values of a map are quantities, such as `32Mi`. In protobuf, each is a message around its text. */
  readonly hasQuantities?: boolean;
  /** For a list of messages whose fields JSON inlines: the number of the message that holds them in protobuf. */
  readonly inlined?: number;
  /**
   * Keeps a value of this type instead of the message that JSON calls `from`. In JSON, that message isn't checked against the shape.
   * Several fields may summarize one message.
   */
  readonly summary?: {
    readonly from: string;
    readonly type: "int" | "string";
    readonly of: (message: unknown) => number | string | undefined;
  };
}

export type FieldSpec = Omit<Field, "name">;

export function shape<T>(fields: { readonly [K in keyof Required<T>]: FieldSpec }): Shape<T> {
  const specs = Object.entries<FieldSpec>(fields);
  return { fields: specs.map(([name, spec]) => ({ name, ...spec })) };
}

const scalar =
  (type: Scalar, repeated: boolean, pointer: boolean) =>
  (number: number): FieldSpec => ({ number, type, repeated, pointer });

/** Plain fields are absent if they are zero, empty or false. */
export const string: (number: number) => FieldSpec = scalar("string", false, false);
export const int: (number: number) => FieldSpec = scalar("int", false, false);
export const bool: (number: number) => FieldSpec = scalar("bool", false, false);
/** Pointer fields keep these values. */
export const optionalString: (number: number) => FieldSpec = scalar("string", false, true);
export const optionalInt: (number: number) => FieldSpec = scalar("int", false, true);
export const optionalBool: (number: number) => FieldSpec = scalar("bool", false, true);
export const time: (number: number) => FieldSpec = scalar("time", false, false);
export const microTime: (number: number) => FieldSpec = scalar("microTime", false, false);
export const strings: (number: number) => FieldSpec = scalar("string", true, false);

/** A string that the API server requires, but that a dump may lack. It is empty then. */
export function requiredString(number: number): FieldSpec {
  return { ...optionalString(number), required: true };
}

/** A struct that every object has, such as `spec`. It is `{}` if all its fields are absent. */
export function required<M>(number: number, nested: Shape<M>): FieldSpec {
  return { number, type: "message", repeated: false, pointer: false, required: true, shape: nested };
}

/** A struct. It is absent if all its fields are absent. */
export function struct<M>(number: number, nested: Shape<M>): FieldSpec {
  return { number, type: "message", repeated: false, pointer: false, shape: nested };
}

/** A pointer to a struct. Set but empty, it is `{}`. */
export function message<M>(number: number, nested: Shape<M>): FieldSpec {
  return { number, type: "message", repeated: false, pointer: true, shape: nested };
}

export function messages<M>(number: number, nested: Shape<M>): FieldSpec {
  return { number, type: "message", repeated: true, pointer: false, shape: nested };
}

/** A map from string to string. */
export function map(number: number, drop: readonly string[] = []): FieldSpec {
  return { number, type: "map", repeated: false, pointer: false, drop };
}

/** A map from string to quantity. */
export function quantities(number: number): FieldSpec {
  return { ...map(number), hasQuantities: true };
}

const ownerReferenceShape: Shape<OwnerReference> = shape<OwnerReference>({
  apiVersion: requiredString(5),
  kind: requiredString(1),
  name: requiredString(3),
  uid: requiredString(4),
  controller: optionalBool(6),
  blockOwnerDeletion: optionalBool(7),
});

/** `kubectl apply` stores a copy of the whole object in this annotation. */
const LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

export const objectMetaShape: Shape<ObjectMeta> = shape<ObjectMeta>({
  name: string(1),
  generateName: string(2),
  namespace: string(3),
  uid: string(5),
  resourceVersion: string(6),
  generation: int(7),
  creationTimestamp: time(8),
  deletionTimestamp: time(9),
  deletionGracePeriodSeconds: optionalInt(10),
  labels: map(11),
  annotations: map(12, [LAST_APPLIED]),
  ownerReferences: messages(13, ownerReferenceShape),
  finalizers: strings(14),
});

/** The field numbers are the same in JobCondition and PodCondition. */
export const conditionShape: Shape<Condition> = shape<Condition>({
  type: requiredString(1),
  status: requiredString(2),
  lastTransitionTime: time(4),
  reason: string(5),
  message: string(6),
});

/** Custom resources are never protobuf. */
const NO_NUMBER = 0;

/**
 * Field types for the shape of a custom resource. Plain fields are absent if they are zero, empty or false. Optional fields keep these
 * values. Example: `shape<Run>({ metadata: fields.metadata(), spec: fields.required(shape<RunSpec>({ approved: fields.bool() })) })`.
 */
export const fields: {
  metadata(): FieldSpec;
  /** Also for times. */
  string(): FieldSpec;
  int(): FieldSpec;
  bool(): FieldSpec;
  optionalString(): FieldSpec;
  optionalInt(): FieldSpec;
  optionalBool(): FieldSpec;
  strings(): FieldSpec;
  /** A map from string to string, such as labels. */
  map(): FieldSpec;
  /** A struct that every object has, such as `spec`. It is `{}` if it is missing. */
  required<M>(nested: Shape<M>): FieldSpec;
  /** A struct. It is absent if all its fields are absent. */
  struct<M>(nested: Shape<M>): FieldSpec;
  /** A pointer to a struct. Set but empty, it is `{}`. */
  optional<M>(nested: Shape<M>): FieldSpec;
  list<M>(nested: Shape<M>): FieldSpec;
} = {
  metadata: () => message(NO_NUMBER, objectMetaShape),
  string: () => string(NO_NUMBER),
  int: () => int(NO_NUMBER),
  bool: () => bool(NO_NUMBER),
  optionalString: () => optionalString(NO_NUMBER),
  optionalInt: () => optionalInt(NO_NUMBER),
  optionalBool: () => optionalBool(NO_NUMBER),
  strings: () => strings(NO_NUMBER),
  map: () => map(NO_NUMBER),
  required: (nested) => required(NO_NUMBER, nested),
  struct: (nested) => struct(NO_NUMBER, nested),
  optional: (nested) => message(NO_NUMBER, nested),
  list: (nested) => messages(NO_NUMBER, nested),
};
