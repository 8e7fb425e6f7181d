import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import tseslint from 'typescript-eslint';
import { expect, it } from 'vitest';
import { z } from 'zod';
import { ROOT } from '../../scripts/places.mjs';

const NOT_WANTED = [
  // An async function without await can be needed to satisfy an interface that returns a promise.
  'require-await',
  // Interfaces use method syntax but are implemented by closures, none of which uses `this`.
  'unbound-method',
];
const Config = z.object({ overrides: z.array(z.object({ rules: z.record(z.string(), z.unknown()) })) });

it('every recommended rule that needs types is checked, but for two', () => {
  const typed = tseslint.configs.recommendedTypeCheckedOnly.flatMap(({ rules = {} }) =>
    Object.entries(rules).flatMap(([name, level]) =>
      level === 'error' && name.startsWith('@typescript-eslint/') ? [name.replace('@typescript-eslint/', '')] : [],
    ),
  );
  const config = Config.parse(JSON.parse(readFileSync(join(ROOT, '.oxlintrc.json'), 'utf8')));
  const checked = Object.keys(config.overrides[0]?.rules ?? {}).map((name) => name.replace('typescript/', ''));
  expect(typed.length).toBeGreaterThan(20);
  expect(typed.filter((name) => !checked.includes(name)).sort()).toEqual(NOT_WANTED);
});
