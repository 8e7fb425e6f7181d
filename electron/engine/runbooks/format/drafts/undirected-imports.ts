/** A rehearsal simulates an imported command that could reach a server for which it has no sandbox value. */
import type { Param } from '../../../../contract/front-matter.ts';
import type { Runbook, Step } from '../../../../contract/runbook.ts';
import { findOmittedDependency, isLeftOut, notVerified } from '../../system-file/rehearsed-steps.ts';
import { namesOutsideSandbox } from '../own-commands.ts';
import { isRunResource, redirectsRehearsal } from '../rules/rehearsal-rules.ts';
import { valuesFilledInto, variablesIn } from '../../../base/shell/template.ts';
import { type ImportedStep, listImportedSteps, stagesOf } from './imported-steps.ts';
import { onlyReadsLocally, simpleCommandsOf, withoutSudo } from './read-only-commands.ts';

type Fields = ImportedStep['fields'];
type Params = Readonly<Record<string, Param>>;

/** Without a host in their arguments, these programs connect to a default server. */
const CLIENT =
  /^(?:psql|pg_(?:restore|dump\w*)|createdb|dropdb|mysql\w*|mariadb[\w-]*|mongo\w*|redis-cli|kubectl|helm|velero|aws|gcloud|az|vault)$/u;

const commandsOf = (fields: Fields): (readonly string[])[] =>
  stagesOf(fields)
    .flatMap(simpleCommandsOf)
    .map(({ words }) => withoutSudo(words));

/** Returns the command and its environment as one text, with each parameter replaced by `valueOf`. */
function commandText(fields: Fields, valueOf: (name: string) => string): string {
  const variables = Object.entries(fields.env ?? {}).flatMap(([name, value]) =>
    typeof value === 'string' ? `${name}=${value}` : [],
  );
  const lines = [...stagesOf(fields).map((argv) => argv.join(' ')), ...variables, fields.cwd ?? ''];
  return lines.join('\n').replace(/\{\{(\w+)\}\}/gu, (_, name: string) => valueOf(name));
}

/** Returns the hosts and buckets that are the same in a rehearsal as in a live run. */
function listUnchangedRemotes(fields: Fields, params: Params): string[] {
  if (commandsOf(fields).every(onlyReadsLocally)) return [];
  // A parameter that only repeats its value is the author's statement that the sandbox has the same name.
  const valueIn = (mode: 'default' | 'rehearsal') => (name: string) =>
    redirectsRehearsal(params[name]) ? String(params[name]?.[mode] ?? '') : '$_';
  const live = findRemoteNames(commandText(fields, valueIn('default')));
  return findRemoteNames(commandText(fields, valueIn('rehearsal'))).filter((name) => live.includes(name));
}

/** Returns a client whose only sandbox value is a file, which is its input or output, and not its server. */
function findUndirectedClient(fields: Fields, params: Params): string | undefined {
  const rehearsalValues = valuesFilledInto(fields).map((name) => params[name]?.rehearsal ?? '');
  const usesTemporaryServer = [...stagesOf(fields).flat(), ...rehearsalValues]
    .flatMap(variablesIn)
    .some((name) => isRunResource(name) && /\.(?:host|options)$/u.test(name));
  if (usesTemporaryServer || namesOutsideSandbox(fields, params)) return undefined;
  return commandsOf(fields).find(([program = '']) => CLIENT.test(program))?.[0];
}

/** A step that has a sandbox target, or its own rule for rehearsals, stays as it is. */
export function withUndirectedSimulated(runbook: Runbook): Runbook {
  const imported = new Map(listImportedSteps(runbook).map(({ step, fields }) => [step, fields]));
  if (imported.size === 0) return runbook;
  const steps: Step[] = [];
  for (const step of runbook.steps) {
    const block = step.rehearsed ?? step.block;
    const fields = imported.get(step);
    const isOpen = fields !== undefined && fields.modes?.rehearsal === undefined && block.at?.confined !== true;
    const requires = isOpen && !isLeftOut(block) ? findRequirement(fields, runbook.front.params ?? {}) : undefined;
    const omitted = findOmittedDependency(block, steps);
    const reason = requires ?? (omitted && `A rehearsal of step ${omitted}.`);
    steps.push(reason === undefined ? step : { ...step, rehearsed: notVerified(block, reason) });
  }
  return { ...runbook, steps };
}

function findRequirement(fields: Fields, params: Params): string | undefined {
  const [remote] = listUnchangedRemotes(fields, params);
  if (remote !== undefined) return `A sandbox value for ${remote}.`;
  const client = findUndirectedClient(fields, params);
  return client && `A sandbox value for the server of ${client}.`;
}

const HOST = String.raw`(?:\[[\da-f:]+\]|[a-z\d][\w.-]*)`;
const WORD_START = String.raw`(?<=^|[\s="'(,])`;
const VALUE = String.raw`["']?(?:[\w.-]+@)?(${HOST})(?=["'\s:/,;)]|$)`;

/** The first group of each pattern is the name. */
const PATTERNS: readonly RegExp[] = [
  // A URL, whose host may be a bucket.
  new RegExp(String.raw`(?<!\w)(?!file:)[a-z][\w+.-]*://(?:[^\s/@"']*@)?(${HOST})`, 'giu'),
  // restic's forms of a repository.
  new RegExp(String.raw`${WORD_START}(?:sftp|s3|b2|gs|azure|swift|rclone):(?!https?:)${VALUE}`, 'giu'),
  // A path on another host or in an rclone remote, and a host with its port.
  new RegExp(
    String.raw`${WORD_START}(?:[\w.-]+@)?(?!(?:sftp|s3):)([a-z][\w.-]*):(?:/(?!/)|~|[\w.-]+/|\d{2,5}(?![\w.-])|(?=\s*$))`,
    'gimu',
  ),
  new RegExp(String.raw`(?<=^|[\s"'])(?:ssh|sftp)(?: -\w+)* ${VALUE}`, 'giu'),
  new RegExp(String.raw`(?<![\w.-])(\d{1,3}(?:\.\d{1,3}){3})(?![\w.-])`, 'gu'),
  // A domain that cannot be mistaken for a file name.
  /(?<=^|[\s="'@])((?:[a-z\d-]+\.)+(?:com|net|org|io|dev|cloud|internal|local|lan|corp|example))(?![\w.-])/giu,
  new RegExp(String.raw`(?<=^|\s)--(?:[\w-]+-)?(?:host(?:name)?|server|bucket|endpoint)[ =](?!\w+://)${VALUE}`, 'giu'),
  // A variable such as PGHOST, or a field of a connection string.
  new RegExp(String.raw`(?<![\w-])\w*(?:host|hostname|server|addr|bucket|endpoint)=(?!\w+://)${VALUE}`, 'giu'),
  new RegExp(
    String.raw`(?<![\w-])(?:psql|pg_\w+|\w+db|mysql\w*|mariadb[\w-]*|mongo\w*|redis-cli) (?:[^|;&\n]* )?-h ?${VALUE}`,
    'gu',
  ),
];

/** Finds the hosts and buckets that a command's text names. */
function findRemoteNames(text: string): string[] {
  const names = PATTERNS.flatMap((pattern) => [...text.matchAll(pattern)].flatMap(([, name]) => name ?? []));
  return [...new Set(names)];
}
