import { expect, it } from 'vitest';
import { lintSamples } from '../support/lint-samples.ts';

const REFUSED = [
  `error?.message.endsWith('it is not a kit.')`,
  `summary.includes(\`secret \${name} \`)`,
  `/\\bempty\\b/u.test(failed.detail)`,
  `const WHERE = /was not found/u; WHERE.exec(reason ?? '')`,
  `found.summary.trim().replace('check', 'proof')`,
  `'failed its last test' === other.fault`,
  `switch (hint) { case 'Try it again.': }`,
];
const ALLOWED = [
  `error.reason === 'not-a-kit'`,
  `/missing|unreachable/u.test(cause.reason)`,
  `message.replace(/\\.$/u, '')`,
  `summary.includes(copy.name)`,
  `/No space left/u.test(stderr.text)`,
];
const messages = lintSamples('codes-decide', [...REFUSED, ...ALLOWED]);

it.each(REFUSED)('refuses %s', (code) => expect(messages.get(code)).toHaveLength(1));
it.each(ALLOWED)('allows %s', (code) => expect(messages.get(code)).toEqual([]));
