/** Assertions that are evaluated after a step or in a check. Each assertion has exactly one subject. */
import { z } from 'zod';
import { Duration, Name, Size } from './scalars.ts';

const Scalar = z.union([z.string(), z.number(), z.boolean(), z.null()]);
const Pattern = z.string().max(1024);

export const TextTest = z
  .strictObject({
    equals: z.string().optional(),
    contains: z.string().optional(),
    matches: Pattern.optional(),
    not_matches: Pattern.optional(),
    version: z.string().optional(),
  })
  .refine(
    (test) => Object.keys(test).length > 0,
    'at least one of equals, contains, matches, not_matches or version is required',
  );

const NumberTest = z
  .strictObject({ min: z.number().optional(), max: z.number().optional(), equals: z.number().optional() })
  .refine((test) => Object.keys(test).length > 0, 'at least one of min, max or equals is required');

const label = { title: z.string().optional() };

const StdoutAssertion = z.strictObject({ stdout: TextTest, ...label });
const StderrAssertion = z.strictObject({ stderr: TextTest, ...label });
export const JsonAssertion = z
  .strictObject({
    json: z.string(), // RFC 6901 pointer; '' is the whole document
    equals: Scalar.optional(),
    min: z.number().optional(),
    max: z.number().optional(),
    matches: Pattern.optional(),
    exists: z.boolean().optional(),
    ...label,
  })
  .refine(
    (test) => [test.equals, test.min, test.max, test.matches, test.exists].some((value) => value !== undefined),
    'at least one of equals, min, max, matches or exists is required',
  );
/** A number, or a single `{{name}}` reference that resolves to a number. */
const Bound = z
  .union([z.number(), z.string().regex(/^\{\{[a-z][\w.]*\}\}$/u, 'expected a number or {{name}}')])
  .optional();
export const NumberAssertion = z.strictObject({
  number: z
    .strictObject({ min: Bound, max: Bound, equals: Bound })
    .refine((test) => Object.keys(test).length > 0, 'at least one of min, max or equals is required'),
  ...label,
});
export const FileAssertion = z
  .strictObject({
    file: z.string(),
    exists: z.boolean().optional(),
    sha256: z.string().optional(),
    min_size: Size.optional(),
    max_age: Duration.optional(),
    ...label,
  })
  .refine(
    (test) => [test.exists, test.sha256, test.min_size, test.max_age].some((value) => value !== undefined),
    'at least one of exists, sha256, min_size or max_age is required',
  );

/** An assertion on the output of one program. */
export const OutputAssertion = z.union([
  StdoutAssertion,
  StderrAssertion,
  JsonAssertion,
  NumberAssertion,
  FileAssertion,
]);
export type OutputAssertion = z.infer<typeof OutputAssertion>;

export const Argv = z.array(z.string()).min(1).max(1024);
const OutputAssertions = z.union([OutputAssertion, z.array(OutputAssertion).min(1)]);

export const RunAssertion = z.strictObject({ run: Argv, expect: OutputAssertions.optional(), ...label });
export const Assertion = z.union([
  StdoutAssertion,
  StderrAssertion,
  JsonAssertion,
  NumberAssertion,
  FileAssertion,
  RunAssertion,
]);
export type Assertion = z.infer<typeof Assertion>;

/**
 * Returns true if the assertion reads the output of the step's own program. It cannot be evaluated if no program ran.
 */
export function needsStepOutput(assertion: Assertion): boolean {
  return !('run' in assertion || 'file' in assertion);
}

/**
 * A database query with optional assertions on its result. Rows are separated by LF and columns by TAB, and NULL is
 * `\N`.
 */
export const QueryAssertion = z.strictObject({
  query: z.string(),
  stdout: TextTest.optional(),
  number: NumberTest.optional(),
  /**
   * Maximum age of the returned timestamp. It is relative to the backup time, so the same check works for older
   * backups.
   */
  max_age: Duration.optional(),
  capture: z.strictObject({ name: Name, type: z.enum(['string', 'int', 'number', 'bool', 'datetime']) }).optional(),
  ...label,
});
export type QueryAssertion = z.infer<typeof QueryAssertion>;

export const WaitUntil = z.strictObject({
  run: Argv,
  expect: OutputAssertions.optional(),
  every: Duration.default('10s'),
  within: Duration,
});
export type WaitUntil = z.infer<typeof WaitUntil>;

/** Result of one assertion. `expected` and `actual` are display text with secrets masked. */
export const AssertionResult = z.object({
  ok: z.boolean(),
  title: z.string().optional(),
  expected: z.string(),
  actual: z.string(),
});
export type AssertionResult = z.infer<typeof AssertionResult>;
