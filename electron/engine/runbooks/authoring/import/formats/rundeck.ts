/** Reads Rundeck jobs exported as YAML, JSON or XML. */
import { fromXml } from 'xast-util-from-xml';
import { Lexer, parse, stringify } from 'yaml';
import { EngineError } from '../../../../../contract/errors.ts';
import { isRecord } from '../../../../base/files/plain-data.ts';
import { normalizeSpaces } from '../../../../base/files/plain-characters.ts';
import { withoutFence } from '../../../../base/files/read-yaml.ts';
import { errorMessage } from '../../../../../contract/error-message.ts';
import { findSecrets } from '../../../../base/secrets/find-secrets.ts';
import { escapeMarkdown, formatFence } from '../../runbook-text.ts';
import { wordSet, type Source, tooDeepToImport } from '../source.ts';
import { isStackOverflow } from '../../../../base/files/nesting.ts';
import { isSecretName } from '../../../../../contract/secret-names.ts';

type Fields = Record<string, unknown>;
type XmlRoot = ReturnType<typeof fromXml>;
type XmlElement = Extract<XmlRoot['children'][number], { type: 'element' }>;

const fieldsOf = (value: unknown): Fields => (isRecord(value) ? value : {});
const listOf = (value: unknown): unknown[] => (value === undefined ? [] : [value].flat());
const textOf = (value: unknown): string | undefined =>
  typeof value === 'string' && value.trim() !== '' ? value : undefined;
const variableOf = (option: string): string => `RD_OPTION_${option.toUpperCase().replace(/\W/gu, '_')}`;

const OPTION = /\$\{(?:unquoted)?option\.([\w.-]+)\}|@option\.([\w.-]+)@/gu;
const READ_OPTION_FIELDS = wordSet(
  'name description label value values required secure valueExposed enforced enforcedvalues',
);

export function isRundeckJob(text: string): boolean {
  return (
    /^\s*(?:<\?xml[^>]*>\s*)?(?:<!--[^]*?-->\s*)?<joblist\b/u.test(text) ||
    (/\bsequence"?\s*:/u.test(text) && /\bcommands"?\s*:/u.test(text))
  );
}

/** Converts XML attributes and elements to fields, matching the YAML export. */
function toData(node: XmlRoot | XmlElement): unknown {
  const fields = new Map<string, unknown>('attributes' in node ? Object.entries(node.attributes) : []);
  let text = '';
  for (const child of node.children) {
    if (child.type === 'text' || child.type === 'cdata') text += child.value;
    if (child.type !== 'element') continue;
    const data = toData(child);
    fields.set(child.name, fields.has(child.name) ? [...listOf(fields.get(child.name)), data] : data);
    // A string cannot have attributes, so store them as sibling fields.
    if (typeof data === 'string')
      for (const [name, value] of Object.entries(child.attributes)) fields.set(`${child.name}.${name}`, value);
  }
  return fields.size === 0 || text.trim() !== '' ? text : Object.fromEntries(fields);
}

function keepAsText(source: Source, owner: string, fields: Fields): void {
  const entries = Object.entries(fields).filter(([, value]) => value !== undefined && value !== '');
  if (entries.length === 0) return;
  const message = `These settings of ${owner} are ignored: ${entries.map(([name]) => name).join(', ')}.`;
  source.notes.push({ kind: 'left-out', line: null, message });
  for (const text of [escapeMarkdown(message), formatFence('text', formatFields(Object.fromEntries(entries)))])
    source.pieces.push({ kind: 'text', line: null, text });
}

/** The XML export stores plugin settings as key/value pairs. They are merged so that passwords in them are detected. */
function formatFields(fields: Fields): string {
  const joinPair = (_key: unknown, one: unknown): unknown =>
    isRecord(one) && typeof one['key'] === 'string' && 'value' in one ? { [one['key']]: one['value'] } : one;
  return stringify(fields, joinPair, { lineWidth: 0, schema: 'failsafe' }).trimEnd();
}

function readOption(source: Source, option: Fields): void {
  const name = textOf(option['name']) ?? '';
  const value = textOf(option['value']);
  const isSecret = option['secure'] === 'true' || isSecretName(name) || findSecrets(value ?? '').length > 0;
  if (isSecret && value !== undefined)
    source.notes.push({
      kind: 'secret',
      line: null,
      message: `The default of option ${name} is a secret, and was not imported.`,
    });
  const choices = textOf(option['values'])?.split(',') ?? listOf(option['values']).flatMap((one) => textOf(one) ?? []);
  source.inputs?.set(variableOf(name), {
    prompt: textOf(option['description']) ?? textOf(option['label']) ?? name,
    value: isSecret ? undefined : value,
    choices: (option['enforced'] ?? option['enforcedvalues']) === 'true' ? choices : [],
    isSecret,
  });
  keepAsText(
    source,
    `option ${name}`,
    Object.fromEntries(
      // A secret's prompt shows only its name, so keep the description as text.
      Object.entries(option).filter(([key]) => !READ_OPTION_FIELDS.has(key) || (isSecret && key === 'description')),
    ),
  );
}

function whyManual(code: string | undefined, rest: Fields, { inputs }: Source): string | undefined {
  if (code === undefined) return 'This step uses another job, a plugin or a file on the Rundeck server.';
  if (rest['enabled'] === 'false') return 'This step is disabled in Rundeck.';
  if (['args', 'scriptargs', 'scriptInterpreter', 'scriptinterpreter'].some((name) => textOf(rest[name]) !== undefined))
    return 'Rundeck runs this script with arguments or a custom interpreter.';
  if (/(?:\$\{|@)(?:node|job|data|globals|file|export)\./u.test(code))
    return 'This step uses variables that are only available in Rundeck.';
  if (
    [...code.matchAll(OPTION)].some(([, one, other]) =>
      /[\s"'$*]/u.test(inputs?.get(variableOf(one ?? other ?? ''))?.value ?? ''),
    )
  )
    return 'Rundeck substitutes an option that contains quotes or spaces into this command.';
  if (/\\(?:\$\{(?:unquoted)?|@)option\./u.test(code))
    return 'Rundeck substitutes an option after a backslash in this command.';
  const literals = code.match(/<<-? *["'\\][^]*|"[^"]*"|'[^']*'/gu) ?? [];
  return literals.some((text) => !text.startsWith('"') && text.search(OPTION) >= 0)
    ? 'Rundeck substitutes an option inside a quoted string in this command.'
    : undefined;
}

function readJob(source: Source, { name, description, options, context, sequence, ...settings }: Fields): void {
  const { commands, command, ...flow } = fieldsOf(sequence);
  source.pieces.push({ kind: 'heading', text: textOf(name) ?? 'Job', depth: 1, line: null });
  const about = textOf(description);
  if (about !== undefined) source.pieces.push({ kind: 'text', text: escapeMarkdown(about.trim()), line: null });
  keepAsText(source, 'the job', { ...settings, ...flow });
  const declared = isRecord(options)
    ? Object.entries(options).map(([key, option]) => ({ name: key, ...fieldsOf(option) }))
    : listOf(options ?? fieldsOf(fieldsOf(context)['options'])['option']);
  for (const option of declared) readOption(source, fieldsOf(option));
  const { filter, include, exclude } = fieldsOf(settings['nodefilters']);
  const nodes = textOf(filter) ?? ((include ?? exclude) === undefined ? undefined : 'see nodefilters');
  for (const step of listOf(commands ?? command)) {
    const { description: title, exec, script, ...rest } = fieldsOf(step);
    const code = textOf(exec) ?? textOf(script);
    const byHand =
      nodes === undefined || code === undefined
        ? whyManual(code, rest, source)
        : `Rundeck runs this step on remote nodes (${nodes}).`;
    const text = code ?? formatFields(rest);
    source.pieces.push({
      kind: 'code',
      runsIn: 'script',
      line: null,
      language: code === undefined ? 'text' : 'sh',
      title: textOf(title) ?? textOf(fieldsOf(rest['jobref'])['name']),
      text:
        byHand === undefined
          ? text.replace(OPTION, (_all, one?: string, other?: string) => `\${${variableOf(one ?? other ?? '')}}`)
          : text,
      byHand,
    });
    if (code !== undefined) keepAsText(source, 'a step', rest);
  }
}

function parseJobs(text: string): unknown {
  try {
    return text.trimStart().startsWith('<')
      ? fieldsOf(fieldsOf(toData(fromXml(text.trim())))['joblist'])['job']
      : parse(normalizeSpaces(withoutFence(text)), { schema: 'failsafe', logLevel: 'error' });
  } catch (cause) {
    if (isStackOverflow(cause)) throw tooDeepToImport();
    // Use only the first line. The rest quotes the file, which may contain a password.
    const [why = ''] = errorMessage(cause).split(/:?\n/u);
    throw new EngineError('refused', `Cannot parse this file as a Rundeck job: ${why}.`, {
      hint: 'Fix the file, or export the job again.',
    });
  }
}

/** Ignores comments inside scripts, which are imported with the script. */
function hasComments(text: string): boolean {
  if (text.trimStart().startsWith('<')) return text.includes('<!--');
  return [...new Lexer().lex(text)].some((token) => token.startsWith('#') && !token.includes('\n'));
}

export function readRundeck(text: string): Source {
  const jobs = listOf(parseJobs(text)).filter(isRecord);
  if (!jobs.some((job) => 'sequence' in job))
    throw new EngineError('refused', 'This file is not a valid Rundeck job.', {
      hint: 'Export the job again. You can also import Markdown, wiki and HTML pages, and shell scripts.',
    });
  const source: Source = {
    format: 'Rundeck job',
    title: textOf(jobs[0]?.['name']) ?? null,
    pieces: [],
    notes: [],
    inputs: new Map(),
  };
  if (jobs.length > 1)
    source.notes.push({
      kind: 'changed',
      line: null,
      message: `The ${jobs.length} jobs now run in sequence and share options that have the same name.`,
    });
  if (hasComments(text))
    source.notes.push({
      kind: 'left-out',
      line: null,
      message: 'Comments in the file were not imported. Review them in the original.',
    });
  for (const job of jobs) readJob(source, job);
  return source;
}
