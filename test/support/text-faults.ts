/** The rules for texts that people read: whole sentences, the words of the glossary, no inner names, and what to do next. */
import { z } from 'zod';
import { ErrorEnvelope } from '../../electron/contract/errors.ts';
import { RETIRED_TEXTS } from '../../scripts/plain-words.mjs';

/** With these a message begins in its middle; any other word in lower case may be a name. */
const MIDDLE =
  /^(?:an?|the|its?|this|that|these|those|there|no|not|nothing|nobody|only|all|every|some|one|several|of|in|on|for|with|without|to|from|as|at|by|if|when|you|your|cannot|could|is|was|has|expected|invalid|unexpected|unknown|missing|too|required)(?= )/u;
/** A sentence ends, or what it introduces does: "To see all runs, run: blackstart runs" */
const WHOLE =
  /[.!?…][)"”’']*(?: \(and \d+ more\))?(?: \[[\w/-]+\])?$|\b(?:run|with|example|like this|Add this|as|of|add|set|quotes): \S.*$/u;
const INNER =
  /\b(?:undefined|[A-Z]\w+Error)\b|\[object \w+\]|\b(?:received|expected) (?:string|number|object|array|undefined)\b/u;
/** A name with a line below is the program's own, unless the text says that it is a name. */
const SNAKE = /(?<!\bSet )\b(?!BLACKSTART_|AWS_|DBUS_)[A-Za-z]+_\w+\b(?!:)/gu;
const NAMING = /\b(?:field|option|variable|secret|parameter|program|column|key|value)s?\b/iu;

/** What a text says in names, which follow no rule: quotations, words of other programs in brackets, commands, options, paths and files. */
const NAMES =
  /"[^"]*"|\([^)]*\)|“[^”]*”|`[^`]*`|'[^']*'|\b(?:blackstart|npm|aws|sqlite3)(?: \S+)+|--[\w-]+|\S*[/\\]\S*|\S+\.\w+\S*/gu;

/** @returns what is wrong with the words alone, which also holds for half a sentence */
function faultsOfWords(text: string): string[] {
  const plain = text.replace(NAMES, '…');
  return [
    ...RETIRED_TEXTS.flatMap(([word]) => word.exec(plain)?.map((found) => `the glossary retired "${found}"`) ?? []),
    ...[INNER.exec(plain)?.[0], ...((NAMING.test(plain) ? null : plain.match(SNAKE)) ?? [])].flatMap((name) =>
      name === undefined ? [] : [`"${name}" is an inner name`],
    ),
  ];
}

/** @returns what is wrong with a message, a hint or a result, one entry for each fault */
export function faultsOfText(text: string): string[] {
  return [
    ...(MIDDLE.test(text) ? ['it begins in the middle of a sentence'] : []),
    ...(WHOLE.test(text) ? [] : ['it does not end as a sentence']),
    ...faultsOfWords(text),
  ].map((fault) => `${fault}: ${text}`);
}

/** A refusal also says what to do next, in its hint or in a second sentence. A fault of ours may be without. */
export function faultsOfError({ code, message, hint }: ErrorEnvelope): string[] {
  const isHelpful = code === 'internal' || hint !== undefined || /[.!?:] \S/u.test(message);
  return [
    ...faultsOfText(message),
    ...(hint === undefined ? [] : faultsOfText(hint)),
    ...(isHelpful ? [] : [`it does not say what to do next: ${message}`]),
  ];
}

/** Of what a command wrote to stderr. Indented lines are commands, answers and what programs said. */
export function faultsOfOutput(stderr: string): string[] {
  const lines = stderr.split('\n');
  return lines.flatMap((line, index) => {
    if (line.startsWith('{"error":'))
      return faultsOfError(z.object({ error: ErrorEnvelope }).parse(JSON.parse(line)).error);
    const [, message] = /^blackstart: (?:\S+:\d+(?::\d+)?: )?(.*)$/u.exec(line) ?? [];
    if (message === undefined) return /^\s/u.test(line) ? [] : faultsOfWords(line);
    const hint = /^ {2}(.+)$/u.exec(lines[index + 1] ?? '')?.[1];
    return faultsOfError({ code: 'usage', message, ...(hint === undefined ? {} : { hint }) });
  });
}

/** For those who start the command line: throws when what it wrote to stderr breaks a rule. */
export function requireGoodTexts(stderr: string, argv: readonly string[]): void {
  const faults = faultsOfOutput(stderr);
  if (faults.length > 0) throw new Error(`blackstart ${argv.join(' ')} wrote texts with faults:\n${faults.join('\n')}`);
}
