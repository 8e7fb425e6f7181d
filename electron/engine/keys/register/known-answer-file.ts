/**
 * Parses a canary definition from `--canary FILE` or a form. The input is the runbook `answer:` mapping, with or
 * without the top-level key.
 */
import { existsSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { z } from 'zod';
import { EngineError } from '../../../contract/errors.ts';
import { KnownAnswer } from '../../../contract/known-answer.ts';
import { SIZE_LIMITS } from '../../../contract/limits.ts';
import { checkYaml, type YamlResult } from '../../base/files/read-yaml.ts';
import { toSampleTrial, type SampleTrial } from './trials.ts';

const Wrapped = z.looseObject({ answer: KnownAnswer });

/**
 * @param path the file path, or null for typed input
 * @throws EngineError `refused` if the text is not a valid canary definition; the error gives the line and a fix
 */
export function parseKnownAnswer(text: string, path: string | null): KnownAnswer {
  const read = /^\s*\{?\s*["']?answer["']?\s*:/mu.test(text)
    ? unwrapped(checkYaml(Wrapped, text, SIZE_LIMITS.short))
    : checkYaml(KnownAnswer, text, SIZE_LIMITS.short);
  if (read.ok) return read.value;
  const [fault] = read.faults;
  if (fault === undefined)
    throw new EngineError('internal', 'The canary definition was rejected without an error message.');
  const { line, column, message, fix } = fault;
  throw new EngineError('refused', `The backup encryption definition is invalid. Line ${line}: ${message}`, {
    hint: fix,
    at: { ...(path === null ? {} : { file: path }), line, column },
  });
}

function unwrapped(read: YamlResult<z.output<typeof Wrapped>>): YamlResult<KnownAnswer> {
  return read.ok ? { ok: true, value: read.value.answer } : read;
}

/**
 * Relative paths are resolved against the canary file's folder, as in a runbook, with the caller's folder as a
 * fallback.
 */
export function readKnownAnswer(
  text: string,
  path: string,
  base: string,
  of?: Pick<SampleTrial, 'set' | 'which'>,
): SampleTrial {
  const beside = (named: string): string => {
    if (isAbsolute(named)) return named;
    const own = resolve(dirname(path), named);
    return existsSync(own) ? own : resolve(base, named);
  };
  return toSampleTrial(parseKnownAnswer(text, path), beside, of);
}
