/** Validates the templates, regexes, JSON pointers and conditions in a block. */
import type { LintFinding } from '../../../../contract/runbook.ts';
import { MESSAGE_VARIABLES } from '../message-variables.ts';
import { errorMessage } from '../../../../contract/error-message.ts';
import { type RunbookDraft, type FieldLocator, queryCapturesOf } from '../draft.ts';
import { type ValueTypes, checkExpression, valueTypes } from '../expression.ts';
import { type FieldPath, errorAt, closestWord } from '../../../base/files/lint-finding.ts';
import { BUILT_IN_VARIABLES, SANDBOX_FIELDS, parseTemplate, secretNameIn } from '../../../base/shell/template.ts';
import { tableOf } from '../table-rows.ts';
import { isRecord } from '../../../base/files/plain-data.ts';
import { PINNED_FIELDS } from '../../system-file/targets/kubernetes.ts';

/** Fields that do not support templates. Ids, enums and durations are already rejected by their schemas. */
const NO_TEMPLATES: ReadonlySet<string> = new Set([
  'when',
  'regex',
  'matches',
  'not_matches',
  'pattern',
  'version_match',
  'query',
  'json',
  'schedule',
  'layout',
  'prefix',
]);
const REGEXES: ReadonlySet<string> = new Set(['regex', 'matches', 'not_matches', 'pattern', 'version_match']);
const ARGV: ReadonlySet<string> = new Set(['samples', 'run', 'pipe', 'stop', 'version_run']);

interface Text {
  text: string;
  path: FieldPath;
  locate: FieldLocator;
  /** Variables available in addition to the runbook-wide ones. */
  extra: readonly string[];
}

/** Collects every template, regex and JSON pointer in the runbook, with its location. */
function textsOf(draft: RunbookDraft): Text[] {
  const { runbook } = draft;
  const found: Text[] = [];
  const trail: (string | number)[] = [];
  const enter = (key: string | number, value: unknown, locate: FieldLocator, extra: readonly string[]): void => {
    // A restore's shell and feeder have the same variables as its other commands, and a placeholder for the script.
    if ((key === 'shell' && trail.at(-1) === 'stage') || key === 'run_with_feeder') return;
    trail.push(key);
    walk(value, locate, extra);
    trail.pop();
  };
  const walk = (value: unknown, locate: FieldLocator, extra: readonly string[]): void => {
    if (typeof value === 'string') {
      const key = String(trail.at(-1));
      if (value.includes('{{') || key === 'json' || REGEXES.has(key))
        found.push({ text: value, path: [...trail], locate, extra });
    } else if (Array.isArray(value))
      value.forEach((item, index) => {
        enter(index, item, locate, extra);
      });
    else if (isRecord(value)) for (const key of Object.keys(value)) enter(key, value[key], locate, extra);
  };
  for (const [{ block }, locate] of draft.steps) {
    const table = tableOf(block);
    const columns = Object.keys(table[0] ?? {}).map((column) => `row.${column}`);
    walk({ ...block, for_each: undefined }, locate, block.kind === 'notify' ? MESSAGE_VARIABLES : columns);
    // Column names are chosen by the author, so they do not determine how a cell is validated.
    for (const [index, row] of table.entries())
      for (const text of Object.values(row)) found.push({ text, path: ['for_each', index], locate, extra: [] });
  }
  for (const [{ block }, locate] of draft.checks) walk(block, locate, []);
  runbook.audiences.forEach((block, index) => {
    walk(block, draft.audiences[index] ?? draft.front, MESSAGE_VARIABLES);
  });
  runbook.injects.forEach((block, index) => {
    walk(block, draft.injects[index] ?? draft.front, []);
  });
  runbook.symptoms.forEach((row, index) => {
    walk(row, draft.symptoms[index] ?? draft.front, []);
  });
  return found;
}

interface Names {
  values: ReadonlySet<string>;
  secrets: ReadonlySet<string>;
  broken: ReadonlySet<string>;
}

function namesOf(draft: RunbookDraft): Names {
  const { front, checks, steps } = draft.runbook;
  const scratch = Object.entries(front.scratch ?? {}).flatMap(([name, { kind }]) =>
    SANDBOX_FIELDS[kind].map((field) => `scratch.${name}.${field}`),
  );
  const captured = [...checks, ...steps].flatMap(({ block }) => queryCapturesOf(block).map(({ name }) => name));
  const pinned = (draft.runbook.system?.pins ?? []).flatMap(({ name }) =>
    PINNED_FIELDS.map((field) => `place.${name}.${field}`),
  );
  return {
    values: new Set([...valueTypes(draft.runbook).keys(), ...BUILT_IN_VARIABLES, ...scratch, ...captured, ...pinned]),
    secrets: new Set(Object.keys(front.secrets ?? {})),
    broken: draft.broken,
  };
}

/** Validates all templates, regexes and JSON pointers in a single pass. */
export function checkTexts(draft: RunbookDraft): LintFinding[] {
  const names = namesOf(draft);
  return textsOf(draft).flatMap((text) => [...judgeTemplate(text, names), ...judgePattern(text)]);
}

/** Validates an external message template. Findings are reported where the runbook references the file. */
export function checkMessageTemplate(draft: RunbookDraft, text: string, locate: FieldLocator): LintFinding[] {
  return judgeTemplate({ text, path: ['template_file'], locate, extra: MESSAGE_VARIABLES }, namesOf(draft));
}

/**
 * Front matter values may use built-ins. Mode overrides may also use `scratch`, and secret sources may use any
 * parameter.
 */
export function* checkFrontTemplates(draft: RunbookDraft): Iterable<LintFinding> {
  const { front } = draft.runbook;
  const names = namesOf(draft);
  const fixed = new Set<string>(BUILT_IN_VARIABLES);
  const replaced = new Set([...names.values].filter((name) => fixed.has(name) || name.startsWith('scratch.')));
  const judge = (text: string, path: FieldPath, values = names.values) =>
    judgeTemplate({ text, path, locate: draft.front, extra: [] }, { ...names, values });
  for (const [name, param] of Object.entries(front.params ?? {}))
    for (const [key, value] of Object.entries(param))
      if (typeof value === 'string')
        yield* judge(value, ['params', name, key], key === 'rehearsal' || key === 'tabletop' ? replaced : fixed);
  for (const [name, { sources }] of Object.entries(front.secrets ?? {}))
    for (const [index, source] of sources.entries())
      if (typeof source === 'object' && 'file' in source)
        yield* judge(source.file, ['secrets', name, 'sources', index, 'file']);
}

function judgeTemplate({ text, path, locate, extra }: Text, names: Names): LintFinding[] {
  if (!text.includes('{{')) return [];
  const field = path.findLast((part) => typeof part === 'string') ?? '';
  if (field === 'query' && !text.replaceAll('{{{{', '').includes('{{')) return [];
  const at = locate(path);
  // The keys of a call's `params` are the called runbook's parameter names, not schema fields.
  const isCallParam = path.length === 2 && path[0] === 'params';
  if (!isCallParam && NO_TEMPLATES.has(String(field)))
    return [
      errorAt(
        at,
        'template-place',
        `Templates are not supported in ${field}.`,
        'Use a literal value. Templates are supported in argv, env, cwd, stdin.text, paths, URLs, expected values and text.',
      ),
    ];
  const parsed = parseTemplate(text);
  if (!parsed.ok)
    return [errorAt(at, 'template-form', `${parsed.fault.message}.`, 'Use {{name}}. For a literal {{, write {{{{.')];
  return parsed.parts.flatMap((part) => ('name' in part ? judgeName(part.name, path, at, names, extra) : []));
}

function judgeName(
  name: string,
  path: FieldPath,
  at: { line: number; column: number },
  names: Names,
  extra: readonly string[],
): LintFinding[] {
  const inArgv = path.some((part) => ARGV.has(String(part)));
  const secret = secretNameIn(name);
  if (secret !== null) {
    if (!names.secrets.has(secret))
      return [errorAt(at, 'unknown-secret', `Unknown secret: ${secret}.`, 'Define it in the front matter.')];
    return inArgv || path.includes('env')
      ? []
      : [
          errorAt(
            at,
            'template-place',
            `{{${name}}} is only supported in argv and env.`,
            'Pass the file to a tool as an argument.',
          ),
        ];
  }
  if (names.secrets.has(name)) {
    const where = inArgv ? 'argv' : String(path[0] ?? 'text');
    return [
      errorAt(
        at,
        inArgv ? 'secret-in-argv' : 'secret-in-text',
        `The secret ${name} must not be used in ${where}, where any process on the host could read it.`,
        `Use {{secret_file:${name}}}, env: {NAME: {secret: ${name}}} or stdin: {secret: ${name}}.`,
      ),
    ];
  }
  if (names.values.has(name) || names.broken.has(name) || extra.includes(name)) return [];
  const meant = closestWord(name, [...names.values, ...extra]);
  const hint = `Define it as a parameter or capture it in an earlier step.${extra.length === 0 ? '' : ` ${extra === MESSAGE_VARIABLES ? 'A message' : 'This step'} can also use ${extra.join(', ')}.`}`;
  return [
    errorAt(at, 'unknown-name', `Unknown variable: ${name}.`, meant === null ? hint : `Did you mean {{${meant}}}?`),
  ];
}

export function* checkParamPatterns(draft: RunbookDraft): Iterable<LintFinding> {
  for (const [name, param] of Object.entries(draft.runbook.front.params ?? {}))
    if (param.pattern !== undefined)
      yield* judgePattern({ text: param.pattern, path: ['params', name, 'pattern'], locate: draft.front, extra: [] });
}

/** Regexes use ECMAScript syntax with the `mu` flags. JSON pointers follow RFC 6901. */
function judgePattern({ text, path, locate }: Text): LintFinding[] {
  const field = String(path.at(-1));
  if (field === 'json' && !/^(?:\/(?:[^~/]|~[01])*)*$/u.test(text))
    return [
      errorAt(
        locate(path),
        'json-pointer',
        `${text} is not a valid JSON pointer.`,
        'Use the form /a/0/b, with ~1 for / and ~0 for ~.',
      ),
    ];
  if (!REGEXES.has(field) || text.includes('{{')) return [];
  const fault = regexFault(text);
  return fault === null
    ? []
    : [
        errorAt(
          locate(path),
          'regex',
          `The regular expression is invalid: ${fault}.`,
          'Use JavaScript regular expression syntax. The m and u flags are set.',
        ),
      ];
}

function regexFault(source: string): string | null {
  try {
    new RegExp(source, 'mu');
    return null;
  } catch (error) {
    return errorMessage(error)
      .replace(/^Invalid regular expression: /u, '')
      .replace(/\.$/u, '');
  }
}

export function checkConditions(draft: RunbookDraft): LintFinding[] {
  const types = valueTypes(draft.runbook);
  const conditions = [
    ...[...draft.steps].map(([{ block }, locate]) => ({ when: block.when, locate })),
    ...draft.runbook.audiences.map(({ when }, index) => ({ when, locate: draft.audiences[index] ?? draft.front })),
  ];
  return conditions.flatMap(({ when, locate }) =>
    when === undefined || when.includes('{{') ? [] : judgeCondition(when, types, locate, draft.broken),
  );
}

function judgeCondition(
  when: string,
  types: ValueTypes,
  locate: FieldLocator,
  broken: ReadonlySet<string>,
): LintFinding[] {
  const checked = checkExpression(when, types);
  if (checked.ok)
    return /^\s*false\s*$/u.test(when)
      ? [
          errorAt(
            locate(['when']),
            'unreachable',
            'This step never runs, because its condition is always false.',
            'Remove the step, or correct the condition.',
          ),
        ]
      : [];
  const unknown = /Unknown variable: (\w+)/u.exec(checked.message)?.[1];
  if (unknown !== undefined && broken.has(unknown)) return [];
  const start = locate(['when'], 'content');
  const at = when.includes('\n') ? start : { line: start.line, column: start.column + checked.offset };
  const meant = unknown === undefined ? null : closestWord(unknown, types.keys());
  return [
    errorAt(
      at,
      'when',
      `${checked.message.replace(/\.$/u, '')}.`,
      meant === null
        ? 'Use a CEL expression over parameters, decisions and captures. The value of a decision is its option id, as a string.'
        : `Did you mean ${meant}?`,
    ),
  ];
}
