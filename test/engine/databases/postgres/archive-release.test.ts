import { expect, it } from 'vitest';
import { planArchiveRelease } from '../../../../electron/engine/databases/postgres/archive-release.ts';

const ARCHIVING = {
  port: 5432,
  command:
    "archive_command = '/usr/bin/pgbackrest --config /etc/db.conf --stanza=main --repo1-s3-key-secret=hush archive-push %p'",
  configurations: [],
  isSameServer: true,
};
const PROGRAM = 'runuser -u postgres -- /usr/bin/pgbackrest --config=/etc/db.conf --stanza=main';

it("ends with pgBackRest's check and a backup that expires nothing, without the command's secrets", () => {
  expect(planArchiveRelease(ARCHIVING)).toEqual({
    commands: [`${PROGRAM} check`, `${PROGRAM} --type=full --no-expire-auto backup`],
    actionItem: null,
  });
});

it('first upgrades the stanza of a server that has a new system identifier', () => {
  expect(planArchiveRelease({ ...ARCHIVING, isSameServer: false }).commands[0]).toBe(`${PROGRAM} stanza-upgrade`);
});

it('leaves the backup to a person if the repository has its own host', () => {
  const { commands, actionItem } = planArchiveRelease({
    ...ARCHIVING,
    configurations: ['[global]\nrepo1-host=vault\n'],
  });
  expect(commands).toEqual([`${PROGRAM} check`]);
  expect(actionItem).toMatch(/pg1-host.*known_hosts.*full backup/u);
});

it('waits for one segment of any other command, and does not repeat that command', () => {
  const { commands } = planArchiveRelease({ ...ARCHIVING, command: 'upload --token hush %p' });
  expect(commands).toEqual([expect.stringContaining('pg_switch_wal')]);
  expect(commands.join(' ')).not.toContain('hush');
});
