import { expect, it } from 'vitest';
import { CHOSEN } from '../../../renderer/src/screens/restore-test/texts.ts';

it('does not call a backup a database before it is unlocked', () => {
  expect(CHOSEN.steps({ engine: null }).join(' ')).not.toMatch(/database|table/u);
  expect(CHOSEN.steps({ engine: 'sqlite' }).join(' ')).toContain('temporary database');
});
