import type { Rule } from 'eslint';

export const plainWords: Rule.RuleModule;
/** A pattern, and what to say instead. */
export const RETIRED_TEXTS: readonly (readonly [RegExp, string])[];
