/** Style rules for user-facing messages: complete sentences, glossary terms, no internal names, and a next step. */
import { z } from 'zod';
import { ErrorEnvelope } from '../../electron/contract/errors.ts';
import { findRetiredTerms, JARGON } from '../../scripts/lint/retired-terms.mjs';

/** A message that starts with one of these words is a sentence fragment. Any other lower-case word may be a name. */
const MIDDLE =
  /^(?:an?|the|its?|this|that|these|those|there|no|not|nothing|nobody|only|all|every|some|one|several|of|in|on|for|with|without|to|from|as|at|by|if|when|you|your|cannot|could|is|was|has|expected|invalid|unexpected|unknown|missing|too|required)(?= )/u;
/**
 * A message must end with punctuation or with the text that it introduces, as in "To see all runs, run: blackstart
 * runs".
 */
const WHOLE =
  /[.!?…][)"”’']*(?: \(and \d+ more\))?(?: \[[\w/-]+\])?$|\b(?:run|with|[Ee]xample|like this|[Uu]se|as|of|[Aa]dd|set|quotes|[Qq]uote it|entire value): \S.*$/u;
const INNER =
  /\b(?:undefined|[A-Z]\w+Error)\b|\[object \w+\]|\b(?:received|expected) (?:string|number|object|array|undefined)\b/u;
/**
 * A name with an underscore counts as internal, unless it is pg_dump, is numbered like a container of podman-compose,
 * or the message identifies it as a name.
 */
const SNAKE = /(?<!\bSet )\b(?!BLACKSTART_|AWS_|DBUS_|pg_dump\b)[A-Za-z]+_\w+\b(?<!_\w+_\d+)(?!:)/gu;
const NAMING = /\b(?:field|option|variable|secret|parameter|program|column|key|value)s?\b/iu;

/**
 * Parts of a message that are exempt from the rules: quotations, other programs' output in parentheses, commands,
 * options, paths and file names.
 */
const NAMES =
  /"[^"]*"|\([^)]*\)|“[^”]*”|`[^`]*`|'[^']*'|\b(?:blackstart|npm|aws|sqlite3)(?: \S+)+|--[\w-]+|\S*[/\\]\S*|\S+\.\w+\S*/gu;

/** @returns only the vocabulary problems, so it also works on sentence fragments */
function faultsOfWords(text: string): string[] {
  const plain = text.replace(NAMES, '…');
  return [
    ...findRetiredTerms(plain, JARGON).map(({ word, use }) => `"${word}" is a retired term (use: ${use})`),
    ...[INNER.exec(plain)?.[0], ...((NAMING.test(plain) ? null : plain.match(SNAKE)) ?? [])].flatMap((name) =>
      name === undefined ? [] : [`"${name}" is an inner name`],
    ),
  ];
}

/** @returns one entry for each problem in a message, hint or result */
export function faultsOfText(text: string): string[] {
  return [
    ...(MIDDLE.test(text) ? ['it begins in the middle of a sentence'] : []),
    ...(WHOLE.test(text) ? [] : ['it does not end as a sentence']),
    ...faultsOfWords(text),
  ].map((fault) => `${fault}: ${text}`);
}

/** An error must also give a next step, in its hint or in a second sentence. Internal errors are exempt. */
export function faultsOfError({ code, message, hint }: ErrorEnvelope): string[] {
  const isHelpful = code === 'internal' || hint !== undefined || /[.!?:] \S/u.test(message);
  return [
    ...faultsOfText(message),
    ...(hint === undefined ? [] : faultsOfText(hint)),
    ...(isHelpful ? [] : [`it does not say what to do next: ${message}`]),
  ];
}

/** Checks a command's stderr. Indented lines are skipped, because they hold commands, answers and program output. */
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

/** Throws if the CLI's stderr output breaks a rule. Called by the helpers that run the CLI. */
export function requireGoodTexts(stderr: string, argv: readonly string[]): void {
  const faults = faultsOfOutput(stderr);
  if (faults.length > 0) throw new Error(`blackstart ${argv.join(' ')} wrote texts with faults:\n${faults.join('\n')}`);
}
