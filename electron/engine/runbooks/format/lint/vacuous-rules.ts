/** Detects assertions that always pass. */
import type { Assertion, OutputAssertion, QueryAssertion } from '../../../../contract/assertion.ts';
import type { CheckBlock, Probe } from '../../../../contract/check.ts';
import { sizeBytes } from '../../../../contract/scalars.ts';
import type { FieldPath } from '../../../base/files/lint-finding.ts';
import { programBaseName } from '../../../base/shell/placed-command.ts';
import type { LintSubject, SubjectAdvice } from './subject.ts';
import type { NumberRule } from '../../../../contract/describe-assertion.ts';

interface PlacedAssertion {
  item: Assertion | OutputAssertion | QueryAssertion;
  path: FieldPath;
}

function listed(value: unknown, path: FieldPath): PlacedAssertion[] {
  const items = Array.isArray(value) ? value : value === undefined ? [] : [value];
  return items.flatMap((item: Assertion, index) => {
    const here = Array.isArray(value) ? [...path, index] : path;
    return [{ item, path: here }, ...('run' in item ? listed(item.expect, [...here, 'expect']) : [])];
  });
}

function allAssertions({ step, check }: LintSubject): PlacedAssertion[] {
  const probe: Probe | CheckBlock | null =
    check ?? (step?.block.kind === 'check' && typeof step.block.check !== 'string' ? step.block.check : null);
  const prefix: FieldPath = check === null ? ['check'] : [];
  const ofProbe =
    probe === null
      ? []
      : probe.kind === 'backup'
        ? listed(probe.assert, [...prefix, 'assert'])
        : probe.kind === 'command' || probe.kind === 'http'
          ? listed(probe.verify, [...prefix, 'verify'])
          : [];
  const block = step?.block;
  const polled =
    block !== undefined && (block.kind === 'run' || block.kind === 'wait')
      ? listed(block.wait_until?.expect, ['wait_until', 'expect'])
      : [];
  return [...ofProbe, ...polled, ...listed(block?.verify, ['verify'])];
}

export function* vacuous(subject: LintSubject): SubjectAdvice {
  for (const { item, path } of allAssertions(subject)) {
    const why = holdsAlways(item);
    if (why !== null)
      yield {
        message: `This check always passes: ${why}.`,
        fix: 'Assert something that is only true on success.',
        path,
      };
  }
}

function holdsAlways(item: PlacedAssertion['item']): string | null {
  if ('stdout' in item && item.stdout !== undefined) return textHoldsAlways(item.stdout);
  if ('stderr' in item) return textHoldsAlways(item.stderr);
  if ('number' in item && item.number !== undefined)
    return item.number.equals === undefined ? boundHoldsAlways(item.number) : null;
  if ('json' in item && item.matches !== undefined) return matchesAll(item.matches);
  if ('json' in item)
    return item.equals === undefined && item.exists === undefined
      ? boundHoldsAlways({ min: item.min, max: item.max })
      : null;
  if ('file' in item)
    return item.min_size !== undefined &&
      sizeBytes(item.min_size) === 0 &&
      item.sha256 === undefined &&
      item.max_age === undefined &&
      item.exists === undefined
      ? `min_size: ${item.min_size}`
      : null;
  if ('run' in item)
    return ['true', ':', 'echo', 'printf', 'sleep'].includes(programBaseName(item.run[0] ?? '')) &&
      item.expect === undefined
      ? `${item.run.join(' ')} always succeeds`
      : null;
  return 'query' in item && (item.capture ?? item.max_age) === undefined ? 'the query result is not checked' : null;
}

/** Counts are never negative, so a lower bound of zero always passes. */
function boundHoldsAlways({ min, max }: NumberRule): string | null {
  return typeof min === 'number' && min <= 0 && max === undefined ? `min: ${min}` : null;
}

function textHoldsAlways(test: {
  equals?: string | undefined;
  contains?: string | undefined;
  matches?: string | undefined;
  not_matches?: string | undefined;
  version?: string | undefined;
}): string | null {
  if (test.equals !== undefined || test.not_matches !== undefined || test.version !== undefined) return null;
  if (test.contains !== undefined && test.contains !== '') return null;
  if (test.matches === undefined) return test.contains === '' ? "contains: ''" : null;
  return matchesAll(test.matches);
}

/** A pattern that matches both the empty string and random text is assumed to match everything. */
function matchesAll(source: string): string | null {
  try {
    const regex = new RegExp(source, 'mu');
    return ['', '\u0001', 'zq 7#\n'].every((text) => regex.test(text)) ? `matches: '${source}'` : null;
  } catch {
    return null;
  }
}
