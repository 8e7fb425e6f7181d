/**
 * Resolves the parameters of a run. Each is requested once, validated by type, overridden for a rehearsal or tabletop
 * exercise, and then frozen as a string.
 *
 * Values that contain `{{scratch.…}}` remain templates until the run has started its sandbox resources.
 */
import { existsSync, globSync, statSync } from 'node:fs';
import { dirname, isAbsolute, normalize, resolve } from 'node:path';
import { EngineError } from '../../../contract/errors.ts';
import type { Param } from '../../../contract/front-matter.ts';
import { parseRestoreLimit } from '../../../contract/restore-limit.ts';
import type { ParamQuestion } from '../../../contract/run-methods.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { compareCodeUnits } from '../../../contract/compare-code-units.ts';
import { Duration } from '../../../contract/scalars.ts';
import { parseTypedDuration } from '../../../contract/typed-duration.ts';
import { parsePastTime, parseTypedTime, TIME_EXAMPLES } from '../../../contract/typed-time.ts';
import type { Mode } from '../../../contract/vocabulary.ts';
import { runWithTimeLimit } from '../../base/assertion/within-limit.ts';
import { resolveInKit, kitRoot } from '../../base/files/kit-folder.ts';
import { closestWord } from '../../base/files/lint-finding.ts';
import { orderBackups } from '../../base/files/order-backups.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { fillTemplate, variablesIn } from '../../base/shell/template.ts';
import { withRenamedValues } from '../system-file/shared-values.ts';
import { shownParams } from '../../../contract/shown-params.ts';
import { defaultsOf, followHost } from '../system-file/health-check-address.ts';
import { RECOVERY_TIME } from '../../../contract/point-in-time.ts';
import { findSecrets } from '../../base/secrets/find-secrets.ts';

export interface ParamContext {
  /** Values of `runbook_dir`, `data_dir` and `blackstart`, plus `run_dir` if it already exists. */
  builtIns: Readonly<Record<string, string>>;
  /** Base for relative file and directory parameters. Defaults to the runbook's folder. */
  base?: string;
  /** The kit that replaces `/media/kit` in defaults and globs. Defaults to the kit in the data folder. */
  kitRoot?: string;
  /** Current Unix time in milliseconds. If omitted, relative times such as "10 min ago" are rejected. */
  now?: number;
}

type Context = Required<Omit<ParamContext, 'now'>> & { now: number | null };

export interface ResolvedParams {
  /** Frozen values by name, or null if any is missing or invalid. Unset optional parameters are omitted. */
  values: Readonly<Record<string, string>> | null;
  /** Every parameter as shown in the start dialog, with its validation error. */
  questions: ParamQuestion[];
  /** Parameters that the operator must confirm (`confirm: true`). */
  confirm: string[];
  /** Parameters that were given, under their current names, and those that follow them. */
  given: string[];
}

type Checked = { ok: true; value: string } | { ok: false; problem: string };

/**
 * @param named Values as strings, keyed by parameter name.
 * @throws EngineError `usage` for an unknown parameter.
 */
export function resolveParams(
  runbook: Pick<Runbook, 'front' | 'path' | 'system'> & Partial<Pick<Runbook, 'steps'>>,
  named: Readonly<Record<string, string>>,
  mode: Mode,
  context: ParamContext,
): ResolvedParams {
  const params = runbook.front.params ?? {};
  const renamed = withRenamedValues(runbook, named);
  const base = context.base ?? dirname(runbook.path);
  const defaults = defaultsOf(runbook.front);
  const given = { ...followFolders(params, renamed, base), ...followHost(runbook, defaults, renamed), ...renamed };
  for (const name of Object.keys(given)) if (!Object.hasOwn(params, name)) throw unknownParam(name, runbook);
  // A tabletop exercise runs no commands, so it only requires parameters that affect control flow.
  const asked = (name: string, param: Param): Param =>
    mode === 'tabletop' && !affectsControlFlow(runbook.steps ?? [], name) ? { ...param, required: false } : param;
  const resolved = Object.entries(params).map(([name, param]) =>
    resolveOne(name, asked(name, param), Object.hasOwn(given, name) ? given[name] : undefined, mode, {
      builtIns: context.builtIns,
      base,
      kitRoot: context.kitRoot ?? kitRoot(context.builtIns['data_dir'] ?? base),
      now: context.now ?? null,
    }),
  );
  const good = resolved.every(({ question }) => question.problem === null);
  const values = good
    ? Object.freeze(
        Object.fromEntries(
          resolved.flatMap(({ question }) => (question.value === null ? [] : [[question.name, question.value]])),
        ),
      )
    : null;
  return {
    values,
    questions: resolved.map(({ question }) => question),
    confirm: resolved.flatMap(({ question, confirm }) => (confirm && question.value !== null ? [question.name] : [])),
    given: Object.keys(given),
  };
}

/** A default below the default of a folder moves with that folder, if it exists there. */
function followFolders(
  params: Readonly<Record<string, Param>>,
  given: Readonly<Record<string, string>>,
  base: string,
): Record<string, string> {
  const moved = Object.entries(given).flatMap(([folder, path]) => {
    const prefix = `${params[folder]?.default ?? ''}/`;
    const below = Object.entries(params).filter(([, param]) => String(param.default).startsWith(prefix));
    return /^\/\w/u.test(prefix)
      ? below.map(([name, param]) => ({ name, path: resolve(base, path, String(param.default).slice(prefix.length)) }))
      : [];
  });
  return Object.fromEntries(moved.filter(({ path }) => existsSync(path)).map(({ name, path }) => [name, path]));
}

/** Any parameter passed to a called runbook may affect control flow there. */
function affectsControlFlow(steps: Runbook['steps'], name: string): boolean {
  return steps.some(({ block }) => {
    const texts = [block.when ?? '', ...(block.kind === 'call' ? Object.values(block.params ?? {}) : [])];
    return texts.some((text) => String(text).split(/\W+/u).includes(name));
  });
}

function unknownParam(name: string, runbook: Pick<Runbook, 'front' | 'system'>): EngineError {
  if (runbook.front.secrets?.[name] !== undefined)
    return new EngineError('usage', `${name} is a secret, so it cannot be given as a parameter.`, {
      hint: 'Enter it when its step asks, or name its variable or file under secrets in the answers file.',
    });
  const names = shownParams(runbook).map(([shown]) => shown);
  const meant = closestWord(name, [...names, ...(runbook.system?.values ?? [])]);
  return new EngineError('usage', `The runbook has no parameter ${name}.`, {
    hint: meant === null ? `Available parameters: ${names.join(', ') || 'none'}.` : `Did you mean ${meant}?`,
  });
}

function resolveOne(
  name: string,
  param: Param,
  given: string | undefined,
  mode: Mode,
  context: Context,
): { question: ParamQuestion; confirm: boolean } {
  const replaced = mode === 'live' ? undefined : param[mode];
  const isSearched = replaced === undefined && given === undefined && param.at_step !== true;
  const candidates = isSearched ? candidatesOf(param, context) : [];
  const text = replaced ?? given ?? defaultOf(param, context) ?? pick(param, candidates);
  const checked =
    text === undefined
      ? missing(param, candidates, mode)
      : (findTimeProblem(name, param, text, context) ??
        checkText(
          param,
          text,
          replaced !== undefined || (given === undefined && param.default !== undefined),
          mode,
          context,
        ));
  const question = {
    name,
    type: param.type,
    prompt: param.prompt ?? name,
    required: param.required === true && param.at_step !== true,
    values: param.type === 'enum' ? [...param.values] : param.type === 'bool' ? ['true', 'false'] : null,
    value: checked === null ? null : checked.ok ? checked.value : (text ?? null),
    candidates,
    problem: checked === null || checked.ok ? null : checked.problem,
  };
  return { question, confirm: param.confirm === true && replaced === undefined };
}

/** Unlike other times, the point in time of a recovery cannot be in the future. */
function findTimeProblem(name: string, { type }: Param, text: string, { now }: Context): Checked | null {
  if (name !== RECOVERY_TIME || type !== 'datetime' || text === '' || now === null) return null;
  const read = parsePastTime(text, now);
  return 'at' in read ? null : badTime(read);
}

function defaultOf(param: Param, { kitRoot }: Context): string | undefined {
  return param.default === undefined ? undefined : resolveInKit(String(param.default), kitRoot);
}

/** A tabletop exercise opens no files, so the glob itself is used as the value. */
function missing(param: Param, candidates: readonly string[], mode: Mode): Checked | null {
  if (param.at_step === true) return null;
  if ('glob' in param && param.glob !== undefined) {
    if (mode === 'tabletop') return good(param.glob);
    return {
      ok: false,
      problem:
        candidates.length === 0
          ? `no matches for ${param.glob}`
          : `${candidates.length} matches for ${param.glob}; select one`,
    };
  }
  return param.required === true ? { ok: false, problem: 'a value is required' } : null;
}

/** Returns the files that match the glob, latest first. */
function candidatesOf(param: Param, context: Context): string[] {
  if ((param.type !== 'file' && param.type !== 'directory') || param.glob === undefined) return [];
  const pattern = resolveInKit(fillTemplate(param.glob, context.builtIns, { in: 'path' }), context.kitRoot);
  const found = globSync(isAbsolute(pattern) ? pattern : resolve(context.base, pattern)).flatMap((path) => {
    const state = statSync(path, { throwIfNoEntry: false });
    const fits = param.type === 'file' ? state?.isFile() : state?.isDirectory();
    return state !== undefined && fits === true ? [{ path, mtime: state.mtimeMs }] : [];
  });
  if (param.pick === 'newest-backup') return orderBackups(found);
  return found.sort((a, b) => b.mtime - a.mtime || compareCodeUnits(a.path, b.path)).map(({ path }) => path);
}

function pick(param: Param, candidates: readonly string[]): string | undefined {
  if (param.type !== 'file' && param.type !== 'directory') return undefined;
  switch (param.pick) {
    case 'newest':
    case 'newest-backup':
      return candidates[0];
    case 'oldest':
      return candidates.at(-1);
    case 'only':
    case undefined:
      return candidates.length === 1 ? candidates[0] : undefined;
  }
}

/**
 * @param own Whether the text comes from the runbook, in which case built-ins are expanded. Operator input is never
 * expanded.
 */
function checkText(param: Param, text: string, own: boolean, mode: Mode, context: Context): Checked {
  if (isLeftEmpty(param, text)) return good(text);
  const names = own ? variablesIn(text) : [];
  if (names.some((name) => name.startsWith('scratch.') || !Object.hasOwn(context.builtIns, name)))
    return { ok: true, value: text };
  const filled = own ? fillTemplate(text, context.builtIns, { in: 'path' }) : text;
  const unsafe = refusal(param, filled) ?? (own ? null : refuseSecret(param, text));
  if (unsafe !== null) return { ok: false, problem: unsafe };
  const checked = checkType(param, filled, own, mode, context);
  if (!checked.ok || param.pattern === undefined) return checked;
  const problem = patternProblem(param.pattern, checked.value);
  return problem === null ? checked : bad(problem);
}

/** A path, URL or time parameter is optional if its default is empty. */
function isLeftEmpty({ type, default: usual }: Param, text: string): boolean {
  return text === '' && usual === '' && ['file', 'directory', 'url', 'datetime'].includes(type);
}

function patternProblem(pattern: string, value: string): string | null {
  const expression = new RegExp(pattern, 'mu');
  const matched = runWithTimeLimit(() => expression.test(value));
  if (!matched.done) return `the runbook's pattern ${pattern} timed out; simplify it`;
  return matched.value ? null : `must match the pattern ${pattern}`;
}

/**
 * Validates a value defined in the runbook. Returns the problem, or null if the value is valid or can only be checked
 * at run time.
 */
export function paramValueProblem(param: Param, text: string): string | null {
  if (isLeftEmpty(param, text)) return null;
  if (text.includes('{{') || (param.pattern !== undefined && !isPattern(param.pattern))) return null;
  const unsafe = refusal(param, text);
  if (unsafe !== null || param.type === 'file' || param.type === 'directory') return unsafe;
  if (param.type === 'duration' && !Duration.safeParse(text).success) return DURATION_FORM; // Same format as other runbook fields.
  const checked = checkType(param, text, true, 'live', { base: '/', now: null });
  if (!checked.ok) return checked.problem;
  return param.pattern === undefined ? null : patternProblem(param.pattern, checked.value);
}

function isPattern(source: string): boolean {
  return attempt(() => new RegExp(source, 'mu').source !== '') ?? false;
}

function refusal(param: Param, text: string): string | null {
  if (text === '' && param.at_step === true) return 'a value is required';
  if (text.includes('\0')) return 'must not contain a NUL character';
  if (/[\n\r\u2028\u2029]/u.test(text)) return 'must not contain a line break';
  const negative = param.type === 'int' && /^-\d+$/u.test(text);
  if (text.startsWith('-') && param.leading_dash !== true && !negative)
    return 'must not start with "-", because tools would treat it as an option (set leading_dash: true in the runbook to allow this)';
  return null;
}

/** A parameter is stored in clear. A URL has a check of its own. */
function refuseSecret(param: Param, text: string): string | null {
  const isFree = param.type === 'string' && param.secret !== false && text !== param.default;
  return isFree && findSecrets(text).length > 0
    ? 'must not contain a password or token, because it would appear in the audit log; in the runbook, set secret: true for this parameter, or secret: false if the value is harmless'
    : null;
}

function good(value: string): Checked {
  return { ok: true, value };
}
function bad(problem: string): Checked {
  return { ok: false, problem };
}

function checkType(
  param: Param,
  text: string,
  own: boolean,
  mode: Mode,
  { base, now }: Pick<Context, 'base' | 'now'>,
): Checked {
  switch (param.type) {
    case 'string':
      return good(text);
    case 'enum':
      return param.values.includes(text) ? good(text) : bad(`must be one of ${param.values.join(', ')}`);
    case 'int':
      return checkInt(param, text);
    case 'bool':
      return text === 'true' || text === 'false' ? good(text) : bad('must be true or false');
    case 'datetime':
      return checkDatetime(param.format, text, now, own);
    case 'duration':
      return readDuration(text);
    case 'file':
    case 'directory':
      return checkPath(param.type, text, mode, base);
    case 'host':
      return isHost(text)
        ? good(text)
        : bad('must be a host name, an IP address or the absolute path of a socket directory');
    case 'url':
      return checkUrl(text);
  }
}

const DURATION_FORM = 'expected a duration such as 90s, 15m, 4h, 1h30m or 30d';

function readDuration(text: string): Checked {
  const duration = parseTypedDuration(text);
  return duration === null ? bad(DURATION_FORM) : good(duration);
}

function checkInt(param: Extract<Param, { type: 'int' }>, text: string): Checked {
  if (!/^-?(?:0|[1-9]\d{0,15})$/u.test(text) || !Number.isSafeInteger(Number(text))) return bad('must be an integer');
  const value = Number(text);
  if (param.min !== undefined && value < param.min) return bad(`must be at least ${param.min}`);
  return param.max !== undefined && value > param.max ? bad(`must be at most ${param.max}`) : good(text);
}

/** Converts a time to UTC in the parameter's format. The runbook's own value means the same on every laptop. */
function checkDatetime(
  format: 'rfc3339' | 'postgres' | 'epoch',
  text: string,
  now: number | null,
  own: boolean,
): Checked {
  const read = parseTypedTime(text, now, own ? 'UTC' : undefined);
  return 'at' in read ? good(formatInstant(new Date(read.at), format)) : badTime(read);
}

const badTime = ({ problem }: { problem: string }): Checked => bad(`${problem}. ${TIME_EXAMPLES.slice(0, -1)}`);

/** Fractional seconds have millisecond precision and are omitted if zero. */
export function formatInstant(instant: Date, format: 'rfc3339' | 'postgres' | 'epoch'): string {
  const iso = instant.toISOString().replace(/\.000Z$/u, 'Z');
  switch (format) {
    case 'rfc3339':
      return iso;
    case 'postgres':
      return `${iso.slice(0, -1).replace('T', ' ')}+00`;
    case 'epoch':
      return String(instant.getTime() / 1000);
  }
}

/** Resolves to an absolute path. `..` is rejected to prevent path traversal. */
function checkPath(type: 'file' | 'directory', text: string, mode: Mode, base: string): Checked {
  if (text === '') return bad('a path is required');
  // A recovery gives a time instead of the path of a backup that it could not list.
  if (parseRestoreLimit(text) !== null) return good(text);
  if (text.split(/[/\\]/u).includes('..')) return bad('must not contain ".."; use the absolute path');
  const path = normalize(resolve(base, text));
  if (mode === 'tabletop') return good(path);
  if (!existsSync(path)) return bad(`${path} does not exist`);
  const state = statSync(path);
  const fits = type === 'file' ? state.isFile() : state.isDirectory();
  return fits ? good(path) : bad(`${path} is not a ${type}`);
}

/** Accepts a DNS name or an IPv4 or IPv6 address with an optional port, or a socket directory. */
function isHost(text: string): boolean {
  if (/^\/[\w./@+-]*$/u.test(text)) return !text.split('/').includes('..');
  if (/^\[?[0-9a-f:]*:[0-9a-f:.]*(?:%\w+)?\]?(?::\d{1,5})?$/iu.test(text))
    return URL.canParse(`http://${text.startsWith('[') ? text : `[${text.replace(/%\w+$/u, '')}]`}/`);
  return /^(?=.{1,253}(?::|$))[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9])?(?:\.[a-z0-9_](?:[a-z0-9_-]{0,61}[a-z0-9])?)*\.?(?::\d{1,5})?$/iu.test(
    text,
  );
}

const URL_SCHEMES: ReadonlySet<string> = new Set([
  'http:',
  'https:',
  's3:',
  'postgres:',
  'postgresql:',
  'ftp:',
  'sftp:',
  'ssh:',
  'mysql:',
  'mongodb:',
  'mongodb+srv:',
  'redis:',
  'rediss:',
  'ldap:',
  'ldaps:',
  'amqp:',
  'amqps:',
  'file:',
  'git:',
  'oci:',
  'docker:',
  'gs:',
  'azblob:',
]);

function checkUrl(text: string): Checked {
  if (!URL.canParse(text) || /\s/u.test(text)) return bad('must be a URL, such as https://example.org/health');
  const url = new URL(text);
  if (!URL_SCHEMES.has(url.protocol)) return bad(`${url.protocol} URLs are not allowed`);
  return url.password === ''
    ? good(text)
    : bad('must not contain a password, because it would appear in the audit log; use a secret instead');
}
