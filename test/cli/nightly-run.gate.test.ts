// @needs postgres
/** Tests a live recovery in the terminal that deviates from its runbook. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { spawnInTerminal } from '../support/at-terminal.ts';
import { NINA, prepareNight, ROLE_PASSWORD } from '../support/night.ts';
import { filesWith } from '../support/secret-traces.ts';
import { useCheapScryptStandIn } from '../support/scrypt.ts';

useCheapScryptStandIn();

it(
  'completes despite a truncated latest backup, a wrong port, a missing role and a killed process',
  { timeout: 240_000 },
  async () => {
    const night = await prepareNight();
    const { cli, copies } = night;
    const sit = (...argv: string[]) =>
      spawnInTerminal([...argv, '--data-dir', cli.data], {
        env: { PATH: process.env['PATH'] ?? '' },
        cwd: cli.folder,
        patienceMs: 60_000,
      });

    const first = sit('recover', 'shop-restore', '--description', 'The disk died');
    await first.at('Passphrase for', NINA.passphrase);
    await first.at('Incident start (UTC)', '10 min ago');
    await first.at('the dump is truncated');
    await first.at('Enter for 2', '');
    await first.at('Parameter to change', ''); // The target check failed, but the operator continues anyway.
    await first.at('Select an action', 'v');
    await first.at('Parameter to change', 'db_port');
    await first.at('New value for db_port', night.port);
    await first.at('Connected and authenticated');
    await first.at('The target does not exist yet. Nothing will be overwritten');
    await first.at('Reason', 'The spare server has another port');
    await first.at('Warning: The restore created the role reporting with NOLOGIN');
    await night.slowStepBegun();
    first.kill();
    const { shown: beforeKill } = await first.end();
    expect(beforeKill).not.toContain('Warning: it drops'); // This restore overwrites nothing.
    expect(beforeKill.replace(/\s+/gu, ' ')).toContain(`--data-dir ${cli.data} people enroll`);
    expect((await cli.run('status')).stdout).toMatch(/^Shop is down since .* UTC/u);
    await night.finishSlowStep();

    const second = sit('resume', 'last');
    await second.at('Passphrase for', NINA.passphrase);
    await second.at('The command has exited. The check passed: The cache is there');
    await second.at('Select an action', 'h');
    await second.at('Select an action', 'm');
    await second.at('Estimated time to recovery', '20');
    await second.at('Time until the next update', '');
    await second.at('The disk died. We are on step 3 of 3');
    await second.at('Update sent to', 'Aylin, by phone');
    await second.at('Select an action', 'c');
    await second.at('Target (number; Enter to go back)', '1');
    await second.at('Enter to go back', "CREATE ROLE shop_web LOGIN PASSWORD '$PASSWORD'");
    await second.at('Password:', ROLE_PASSWORD);
    await second.at('Save this output', 'y');
    await second.at('Enter to go back', "GRANT SELECT ON orders TO shop_web; SELECT upper('a private row')");
    await second.at('A PRIVATE ROW');
    await second.at('Save this output', '');
    await second.at('Enter to go back', '');
    await second.at('Select an action', 'r');
    await second.at('Is Shop working again?', 'yse');
    await second.at('Is Shop working again?', 'yes');
    await second.at('How did you verify this?', 'I placed an order');
    await second.at('ALTER ROLE "reporting" LOGIN');
    await second.at('Remaining work (one item per line', 'Point the backups at the new server');
    await second.at('Remaining work (one item per line', '');
    await second.at('Save this change to the runbook?', 'y');
    await second.at('GRANT SELECT');
    await second.at('The earlier command “CREATE ROLE shop_web');
    await second.at('Save this change to the runbook?', 'y');
    await second.at('Passphrase for', NINA.passphrase);
    const { status, shown } = await second.end();
    expect(status, shown).toBe(0);
    expect(shown).toMatch(/Shop was down for 1\d min(?: \d+ s)?\. Service is restored\./u);
    expect(shown).toMatch(/Data loss: 6 h 5\d min, within the 1 d RPO/u);
    expect(shown).toContain('A newer backup existed but was not used. It had failed a restore test.');
    expect(shown).toContain('Point the backups at the new server (Nina Vogt)');

    expect(await night.ask("SELECT rolpassword IS NOT NULL FROM pg_authid WHERE rolname = 'shop_web'")).toBe('t');
    expect([...filesWith(cli.data, ROLE_PASSWORD), ...filesWith(cli.data, 'A PRIVATE ROW')]).toEqual([]);
    const { data, deviations, approval, outage, communications, findings } = await night.report();
    const sha256 = createHash('sha256')
      .update(readFileSync(join(cli.folder, 'backups', copies.proven)))
      .digest('hex');
    expect(data.backups).toMatchObject([{ id: copies.proven, sha256, restored_by: 1, level: 'restored' }]);
    expect(deviations.map(({ what }) => what).join('\n')).toMatch(
      /Changed db_port[^]*despite the interruption[^]*Ad-hoc command 2/u,
    );
    expect(outage).toMatchObject({
      systems: [{ state: 'back', copies: [{ standing: 'proven', newer: 1 }] }],
      attempts: [{ interruptions: 1, troubles: [{ number: 1 }, { number: 3 }] }],
    });
    expect([approval.signatures.length, communications.messages[0]?.reached, findings.length]).toEqual([
      1,
      'Aylin, by phone',
      1,
    ]);
    expect((await cli.run('audit-log', 'verify')).status).toBe(0);

    expect(night.read('shop/system.yaml')).toMatch(
      new RegExp(`port: ${night.port}, user: \\S+ \\} # the spare server`, 'u'),
    );
    expect(night.read('shop/shop-restore.runbook.md')).toMatch(
      /cannot be saved[^]*query: "?GRANT SELECT[^]*### Does the shop work/u,
    );
    expect((await cli.run('runbook', 'list')).stdout).toMatch(/shop-restore +signed/u);
  },
);
