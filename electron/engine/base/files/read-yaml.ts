/**
 * Reads standalone YAML files such as answers and debrief notes. Every error includes the line, the field and
 * a fix.
 */
import type { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import type { LintFinding } from '../../../contract/runbook.ts';
import { sortAndDeduplicate } from './lint-finding.ts';
import { validateBlock, withStandardForms } from './validate.ts';
import { parseBlock } from './yaml-block.ts';

export type YamlResult<T> = { ok: true; value: T } | { ok: false; faults: LintFinding[] };

/** Returns the validated value, or all errors in file order. Empty input is treated as an empty mapping. */
export function checkYaml<S extends z.ZodType>(
  schema: S,
  text: string,
  largest: number = SIZE_LIMITS.text,
): YamlResult<z.output<S>> {
  const block = parseBlock(withoutFence(text), { contentLine: 1, indent: 0 }, { kind: 'file', largest });
  const errors = block.findings.filter(({ severity }) => severity === 'error');
  if (errors.length > 0) return { ok: false, faults: sortAndDeduplicate(errors) };
  const checked = validateBlock(schema, { ...block, data: withStandardForms(schema, block.data ?? {}) });
  return checked.ok ? { ok: true, value: checked.value } : { ok: false, faults: sortAndDeduplicate(checked.findings) };
}

/** True if the text has only comments and blank lines. */
export const isBlankYaml = (text: string): boolean => text.replace(/^(?:---|[ \t]*#.*)/gmu, '').trim() === '';

/** Strips the code fence from text that was copied from a chat or wiki. Line numbers are preserved. */
export function withoutFence(text: string): string {
  return text.replace(/^(\s*)(`{3,}|~{3,})[^\n`]*(\n[\s\S]*?\n)\2[`~]*\s*$/u, '$1$3');
}

/** @throws EngineError `refused` with the position of the first error and a suggested fix */
export function parseYamlOrThrow<S extends z.ZodType>(schema: S, text: string, path: string | null): z.output<S> {
  const read = checkYaml(schema, text);
  if (read.ok) return read.value;
  const [first] = read.faults;
  if (first === undefined)
    throw new EngineError('internal', `${path ?? 'The input'} failed validation, but no error was reported.`);
  const more = read.faults.length > 1 ? ` (and ${read.faults.length - 1} more)` : '';
  throw new EngineError('refused', `${first.message}${more}`, {
    hint: first.fix,
    at: { ...(path === null ? {} : { file: path }), line: first.line, column: first.column },
  });
}
