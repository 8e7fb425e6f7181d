/** Type-checks and evaluates `when` conditions, which are CEL expressions over parameters, decisions and captures. */
import type { Environment } from '@marcbachmann/cel-js';
import type { FrontMatter } from '../../../contract/front-matter.ts';
import { DEPTH_LIMITS } from '../../../contract/limits.ts';
import type { Runbook } from '../../../contract/runbook.ts';
import { durationSeconds } from '../../../contract/scalars.ts';
import { parseTypedTime } from '../../../contract/typed-time.ts';
import { runWithTimeLimit } from '../../base/assertion/within-limit.ts';
import { errorMessage } from '../../../contract/error-message.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { capturesOf } from '../../../contract/step.ts';
import { loadCel } from './load-cel.ts';

export type ValueType = 'string' | 'int' | 'number' | 'bool' | 'datetime' | 'duration';
export type ValueTypes = ReadonlyMap<string, ValueType>;

export type CheckedExpression = { ok: true } | { ok: false; offset: number; message: string };
export type EvaluatedExpression =
  | { kind: 'value'; value: boolean }
  /** A variable that affects the result is not set yet, so the step stops. */
  | { kind: 'unset'; name: string }
  | { kind: 'fault'; message: string };

const CEL_TYPES = {
  string: 'string',
  int: 'int',
  number: 'double',
  bool: 'bool',
  datetime: 'google.protobuf.Timestamp',
  duration: 'google.protobuf.Duration',
} as const;
const LIMITS = {
  maxAstNodes: 500,
  maxDepth: DEPTH_LIMITS.written,
  maxListElements: 100,
  maxMapEntries: 100,
  maxCallArguments: 16,
};

function environment(types: ValueTypes): Environment {
  const cel = loadCel();
  const made = new cel.Environment({ limits: LIMITS });
  for (const [name, type] of types) made.registerVariable(name, CEL_TYPES[type]);
  return made;
}

/** Checks that `text` is a boolean expression over the given variables. `offset` is in UTF-16 code units. */
export function checkExpression(text: string, types: ValueTypes): CheckedExpression {
  const result = environment(types).check(text);
  if (!result.valid) return { ok: false, offset: result.error?.range?.start ?? 0, message: summary(result.error) };
  if (result.type !== 'bool')
    return {
      ok: false,
      offset: 0,
      message: `the condition must be of type bool, but is of type ${result.type ?? 'unknown'}`,
    };
  return { ok: true };
}

/**
 * An unset or invalid variable only matters if it affects the result, following CEL's rules for `&&` and `||`.
 * @param values Frozen values as strings, keyed by name. Datetimes may be in any parameter format.
 */
export function evaluateExpression(
  text: string,
  types: ValueTypes,
  values: Readonly<Record<string, string>>,
  limitMs = 1_000,
): EvaluatedExpression {
  const context = new Map<string, unknown>();
  const unread = new Map<string, string>();
  // A server with a hundred restore steps has thousands of captures, and registering each is slow.
  const named = new Map([...types].filter(([name]) => text.includes(name)));
  for (const [name, type] of named) {
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    if (value === undefined) continue;
    const read = celValue(value, type);
    if (read === null) unread.set(name, `${name} is "${value}", which is not a valid ${type}`);
    else context.set(name, read);
  }
  // The time limit must not interrupt the library while it loads.
  const { EvaluationError } = loadCel();
  try {
    const evaluated = runWithTimeLimit(
      (): unknown => environment(named).evaluate(text, Object.fromEntries(context)),
      limitMs,
    );
    if (!evaluated.done) return { kind: 'fault', message: 'the condition timed out after 1 second' };
    const { value } = evaluated;
    return typeof value === 'boolean'
      ? { kind: 'value', value }
      : { kind: 'fault', message: 'the condition did not evaluate to true or false' };
  } catch (error) {
    if (error instanceof EvaluationError && error.code === 'unknown_variable')
      return withoutValue(/variable:? '?([a-z][a-z0-9_]*)/u.exec(error.message)?.[1] ?? '', unread);
    return { kind: 'fault', message: summary(error) };
  }
}

function withoutValue(name: string, unread: ReadonlyMap<string, string>): EvaluatedExpression {
  const message = unread.get(name);
  return message === undefined ? { kind: 'unset', name } : { kind: 'fault', message };
}

function summary(error: unknown): string {
  const [first = ''] = errorMessage(error).split('\n');
  const limit = /^Exceeded (max\w+)/u.exec(first)?.[1];
  if (limit === undefined) return first;
  return limit === 'maxDepth'
    ? `The condition is nested more than ${LIMITS.maxDepth} levels deep. Use fewer parentheses`
    : 'The condition is too complex. Simplify it';
}

/** Converts a string to a CEL value: BigInt for integers, Date for datetimes, and a CEL duration for durations. */
function celValue(text: string, type: ValueType): unknown {
  switch (type) {
    case 'string':
      return text;
    case 'int':
      return /^[+-]?\d+$/u.test(text) ? BigInt(text) : null;
    case 'number':
      return text.trim() !== '' && Number.isFinite(Number(text)) ? Number(text) : null;
    case 'bool':
      return text === 'true' ? true : text === 'false' ? false : null;
    case 'datetime':
      return parseInstant(text);
    case 'duration':
      return celDuration(text);
  }
}

function celDuration(text: string): unknown {
  return attempt((): unknown => loadCel().evaluate(`duration("${durationSeconds(text)}s")`));
}

/** Parses the frozen value of a parameter or capture. */
export function parseInstant(text: string): Date | null {
  const read = parseTypedTime(text, null, 'UTC');
  return 'at' in read ? new Date(read.at) : null;
}

const PARAM_TYPES: Readonly<Record<NonNullable<FrontMatter['params']>[string]['type'], ValueType>> = {
  string: 'string',
  enum: 'string',
  int: 'int',
  bool: 'bool',
  datetime: 'datetime',
  duration: 'duration',
  file: 'string',
  directory: 'string',
  host: 'string',
  url: 'string',
};

/**
 * Returns the types of all variables available to `when`: parameters, decisions (the option id, as a string) and
 * captures.
 */
export function valueTypes(runbook: Pick<Runbook, 'front' | 'steps'>): Map<string, ValueType> {
  const types = new Map<string, ValueType>();
  for (const [name, param] of Object.entries(runbook.front.params ?? {})) types.set(name, PARAM_TYPES[param.type]);
  for (const { block } of runbook.steps) {
    if (block.kind === 'decide') types.set(block.as, 'string');
    for (const [name, capture] of Object.entries(capturesOf(block))) types.set(name, capture.type);
  }
  return types;
}
