// Hides the value in `password: WORD`, if that is all that the program says in a line. In a sentence, the word is part of an error.
import { MASK, NO_VALUE } from "./shapes.ts";

const NAME = "pass(?:word|wd|phrase)|[_.-](?:secret|token)|api[-_]?key";
const COMPLAINT = "required|missing|(?:invalid|incorrect|expired|empty|unset|denied)$";
/** In a string of JSON or logfmt, a line ends with an escaped line break or with the string. */
const VALUE = String.raw`(?!${NO_VALUE}|${COMPLAINT})(?:(?!\\n)[^\s"']){4,}(?=$|\\n|"(?:[,} ]|$))`;

/** How the prefix of the kubelet, a collector or a logger ends. In a sentence, a word and one space come before the name. */
const ENDS_OF_PREFIX = [
  String.raw`^ ?|\\n ?|\b(?:msg|message|log)"?[:=] ?"`,
  String.raw`\t| {2}`,
  String.raw`(?:[\]|]:?|(?<!\S)[-+:>#]{1,3}) `,
  String.raw`\d\d:\d\d:\d\d\S{0,20} |\bstd(?:out|err) [FP] `,
  String.raw`\b(?:trace|debug|dbg|info?|notice|warn(?:ing)?|error)(?::? |:[\w.]{1,100}:)`,
  String.raw`\w(?:\.|::)[\w:]{1,100}: `,
];

const SETTING = new RegExp(
  String.raw`((?:${NAME}): )(?<=(?:${ENDS_OF_PREFIX.join("|")})[\w.-]{1,80}: )${VALUE}`,
  "gim",
);

export function withoutPasswordLines(text: string): string {
  return text.replace(SETTING, `$1${MASK}`);
}
