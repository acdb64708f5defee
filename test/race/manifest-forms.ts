// Files of manifests, and their objects. test/real/kubectl.test.ts compares them with what kubectl reads.
const TYPE = { apiVersion: "example.com/v1", kind: "Task" };
const OBJECT = { ...TYPE, metadata: { name: "a" } };
const HEAD = "apiVersion: example.com/v1\nkind: Task\nmetadata: {name: a}\n";
const SCALARS = "[0644, 644, '0644', 089, 0x1F, 1e3, yes, Off, n, 'no', ~, ., 2026-01-02, 22:22]";
const VALUES = [420, 644, "0644", 89, 31, 1000, true, false, false, "no", null, ".", "2026-01-02", "22:22"];
const NUMBERS = "[1_000, 0b11, -017, 0o17, -0x1f, 0X1F, 1_0.5, -.5, +1, '1_000', _1, 0b2, 1234e567, 1.2.3, 100m]";
const NUMBER_VALUES = [1000, 3, -15, 15, -31, 31, 10.5, -0.5, 1, "1_000", "_1", "0b2", "1234e567", "1.2.3", "100m"];

function withSpec(text: string, spec: unknown) {
  return { text: `${HEAD}spec:${text}\n`, objects: [{ ...OBJECT, spec }] };
}

export const MANIFEST_FORMS: Record<string, { text: string; objects: object[] }> = {
  "the scalars of YAML 1.1": withSpec(` ${SCALARS}`, VALUES),
  "those scalars behind an alias": withSpec(` [&a ${SCALARS}, *a]`, [VALUES, VALUES]),
  "the numbers of Go": withSpec(` ${NUMBERS}`, NUMBER_VALUES),
  "those numbers behind an alias": withSpec(` [&a ${NUMBERS}, *a]`, [NUMBER_VALUES, NUMBER_VALUES]),
  "a large integer as a key": withSpec(" {9007199254740993: a}", { "9007199254740993": "a" }),
  "many aliases": withSpec(` [&a b${", *a".repeat(200)}]`, Array.from({ length: 201 }).fill("b")),
  "a merge key": withSpec("\n  a: &a {b: 1, c: 1}\n  d:\n    <<: *a\n    c: 2", {
    a: { b: 1, c: 1 },
    d: { b: 1, c: 2 },
  }),
  "a key twice": withSpec("\n  a: 1\n  a: 2", { a: 2 }),
  "a bracket below its key": withSpec("\n  a: [\n    b,\n  ]", { a: ["b"] }),
  "a quoted value that is not indented": withSpec("\n  a: 'b\n  c'", { a: "b c" }),
  "an unknown tag": withSpec(" !vault a", "a"),
  "braces in text": withSpec("\n  a: '{{ b }}'\n  c: d-{{ e }}\n  f: |\n    {{ g }}", {
    a: "{{ b }}",
    c: "d-{{ e }}",
    f: "{{ g }}\n",
  }),
  "the comments and empty documents of Helm": {
    text: `---\n# Source: a.yaml\n---\n\n---\n# Source: b.yaml\n${HEAD}--- # next\n${HEAD}---\n`,
    objects: [OBJECT, OBJECT],
  },
  "JSON objects one after the other": {
    text: `${JSON.stringify(OBJECT)}\n${JSON.stringify(OBJECT, null, "\t")}\n`,
    objects: [OBJECT, OBJECT],
  },
  "a typed list": {
    text: JSON.stringify({
      ...TYPE,
      kind: "TaskList",
      items: [{ metadata: { name: "a" } }, { ...OBJECT, kind: "Step" }],
    }),
    objects: [OBJECT, { ...OBJECT, kind: "Step" }],
  },
  "an empty list": { text: `apiVersion: v1\nkind: List\nitems:\n---\n${HEAD}`, objects: [OBJECT] },
  "a kind that only sounds like a list": {
    text: HEAD.replace("Task", "AccessList"),
    objects: [{ ...OBJECT, kind: "AccessList" }],
  },
};

export const TEMPLATES: string[] = [
  `${HEAD}spec:\n  image: {{ .Values.image }}\n`,
  `${HEAD}spec:\n  {{- toYaml .Values.spec | nindent 2 }}\n`,
  `# A Task\n{{- if .Values.enabled }}\n${HEAD}{{- end }}\n`,
];
