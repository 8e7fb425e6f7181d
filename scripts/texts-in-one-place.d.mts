import type { Rule } from 'eslint';

export const textsInOnePlace: Rule.RuleModule;
