import { expect, it } from 'vitest';
import { removePrompts } from '../../../../electron/engine/runbooks/authoring/shell/typed-commands.ts';

it.each(['0 2 * * * cd /app && ./backup', 'crontab -e\n*/5 1-3 * jan mon ./backup', '@daily ./backup'])(
  'does not treat a crontab line as a command: %s',
  (block) => expect(removePrompts(block).doubt).toContain('crontab'),
);

it('lets a command write a crontab', () => {
  expect(removePrompts('crontab - <<END\n0 2 * * * ./backup\nEND').doubt).toBeNull();
});
