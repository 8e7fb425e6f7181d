import { Linter } from 'eslint';
import { expect, it } from 'vitest';
import { codesDecide } from '../../scripts/codes-decide.mjs';

const refusals = (code: string): unknown[] =>
  new Linter()
    .verify(code, { plugins: { house: { rules: { codesDecide } } }, rules: { 'house/codesDecide': 'error' } })
    .map(({ messageId }) => messageId);

it.each([
  `error?.message.endsWith('it is not a kit.')`,
  `summary.includes(\`secret \${name} \`)`,
  `/\\bempty\\b/u.test(failed.detail)`,
  `const WHERE = /was not found/u; WHERE.exec(reason ?? '')`,
  `found.summary.trim().replace('check', 'proof')`,
  `'failed its last test' === other.fault`,
  `switch (hint) { case 'Try it again.': }`,
])('refuses %s', (code) => expect(refusals(code)).toEqual(['wording']));

it.each([
  `error.reason === 'not-a-kit'`,
  `/missing|unreachable/u.test(cause.reason)`,
  `message.replace(/\\.$/u, '')`,
  `summary.includes(copy.name)`,
  `/No space left/u.test(stderr.text)`,
])('allows %s', (code) => expect(refusals(code)).toEqual([]));
