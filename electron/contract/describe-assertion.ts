/** Builds readable descriptions of assertions without evaluating them. */
import type { Assertion, NumberAssertion, QueryAssertion, TextTest } from './assertion.ts';
import type { z } from 'zod';
import { shellCommand } from './quoting.ts';

export type TextRule = z.infer<typeof TextTest>;
export type NumberRule = z.infer<typeof NumberAssertion>['number'];
export type JsonAssertion = Extract<Assertion, { json: string }>;
export type FileAssertion = Extract<Assertion, { file: string }>;
export type RunAssertion = Extract<Assertion, { run: string[] }>;

/** Returns the title from the runbook, or a generated description if there is no title. */
export function describeAssertion(assertion: Assertion): string {
  return assertion.title ?? describeExpectation(assertion);
}

/** Returns text such as `psql exits with 0, and the numeric output is at least 41`. */
export function describeExpectation(assertion: Assertion): string {
  if ('stdout' in assertion) return describeText('the output', assertion.stdout);
  if ('stderr' in assertion) return describeText('the error output', assertion.stderr);
  if ('json' in assertion) return describeJson(assertion);
  if ('number' in assertion) return `the numeric output ${describeNumber(assertion.number)}`;
  if ('file' in assertion) return describeFile(assertion);
  return describeRun(assertion);
}

export function describeQuery(assertion: QueryAssertion): string {
  const parts: string[] = [];
  if (assertion.stdout !== undefined) parts.push(describeText('the result', assertion.stdout));
  if (assertion.number !== undefined) parts.push(`the numeric result ${describeNumber(assertion.number)}`);
  if (assertion.max_age !== undefined) parts.push(`a timestamp at most ${assertion.max_age} older than the backup`);
  return parts.length === 0 ? 'the query succeeds' : parts.join(', and ');
}

function describeText(subject: string, test: TextRule): string {
  const parts: string[] = [];
  if (test.equals !== undefined) parts.push(`is ${quote(test.equals)}`);
  if (test.contains !== undefined) parts.push(`contains ${quote(test.contains)}`);
  if (test.matches !== undefined) parts.push(`matches /${test.matches}/`);
  if (test.not_matches !== undefined) parts.push(`does not match /${test.not_matches}/`);
  if (test.version !== undefined) parts.push(`contains a version matching ${test.version}`);
  return `${subject} ${parts.join(' and ')}`;
}

function describeNumber(test: NumberRule): string {
  const parts: string[] = [];
  if (test.equals !== undefined) parts.push(`is ${test.equals}`);
  if (test.min !== undefined) parts.push(`is at least ${test.min}`);
  if (test.max !== undefined) parts.push(`is at most ${test.max}`);
  return parts.join(' and ');
}

function describeJson(assertion: JsonAssertion): string {
  const subject = assertion.json === '' ? 'the JSON output' : `${assertion.json} in the JSON output`;
  const parts: string[] = [];
  if (assertion.exists === false) parts.push('does not exist');
  if (assertion.equals !== undefined) parts.push(`is ${JSON.stringify(assertion.equals)}`);
  if (assertion.min !== undefined) parts.push(`is at least ${assertion.min}`);
  if (assertion.max !== undefined) parts.push(`is at most ${assertion.max}`);
  if (assertion.matches !== undefined) parts.push(`matches /${assertion.matches}/`);
  return `${subject} ${parts.length === 0 ? 'exists' : parts.join(' and ')}`;
}

function describeFile(assertion: FileAssertion): string {
  if (assertion.exists === false) return `the file ${assertion.file} does not exist`;
  const parts = ['exists'];
  if (assertion.sha256 !== undefined) parts.push(`has SHA-256 ${assertion.sha256.replace(/^sha256:/u, '')}`);
  if (assertion.min_size !== undefined) parts.push(`is at least ${assertion.min_size} in size`);
  if (assertion.max_age !== undefined) parts.push(`is at most ${assertion.max_age} old`);
  return `the file ${assertion.file} ${parts.join(', ')}`;
}

function describeRun(assertion: RunAssertion): string {
  const expectations = assertion.expect === undefined ? [] : [assertion.expect].flat();
  return [`${shellCommand(assertion.run)} exits with 0`, ...expectations.map((item) => describeExpectation(item))].join(
    ', and ',
  );
}

export function quote(text: string): string {
  return JSON.stringify(text);
}
