/** Writes the runbook that promotes a standby. Its steps are those of the Veza example's failover, without the cluster. */
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { failoverIdOf, NOT_AFTER_DAMAGE, PROMOTE_STEP } from '../../../../contract/failover.ts';
import type { Runbook } from '../../../../contract/runbook.ts';
import type { FrontMatter } from '../../../../contract/front-matter.ts';
import { systemName, iso } from '../../../../contract/wording.ts';
import { createPrivateFolder, withDiskErrors, writeFileDurably } from '../../../base/files/durable-file.ts';
import type { DataFolder } from '../../../data-folder/open/open-data-folder.ts';
import { formatAddressMap, reachedAddresses } from '../../../rebuild/addresses.ts';
import { escapeMarkdown, formatBlock, formatYaml } from '../../../runbooks/authoring/runbook-text.ts';
import { signRunbooks } from '../../../runbooks/format/manifest.ts';
import type { KnownStandby, Standby } from './find-standbys.ts';
import { mapToStandby, toFailoverPair } from './failover-pair.ts';
import { escapeTemplate } from '../../../base/shell/template.ts';

type Step = { title: string; text?: string } & Record<string, unknown>;

const NO_RESPONSE = 2;
const NEW_STANDBY = 'new-standby';
const LAST_CHANGE = `SELECT to_char(pg_last_xact_replay_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

/** "Return to normal" then seeds the old primary as the new standby. */
const canFailBack = (standby: Standby): boolean => toFailoverPair(standby) !== null;

const query = (id: string, title: string, sql: string, more: object = {}): Step => ({
  title,
  id,
  kind: 'sql',
  on: 'standby-db',
  query: sql,
  budget: '10s',
  ...more,
});

function listFencing({ primary, primaryPort }: Standby): Step[] {
  return [
    query('is-standby', 'Check that the standby can be promoted', 'SELECT pg_is_in_recovery()', {
      expect: { equals: 't' },
    }),
    {
      title: 'Fence the old primary',
      text: `Two writable primaries (split brain) cause data loss. A server that is only cut off from the network may still run. ${NOT_AFTER_DAMAGE}`,
      id: 'fence',
      kind: 'manual',
      confirm: 'The old primary is switched off or isolated, and cannot start again.',
      budget: '5m',
    },
    {
      title: 'Check that the old primary does not answer',
      id: 'primary-down',
      kind: 'run',
      on: 'standby',
      // Its name may have been lost with the DNS server.
      for_each: reachedAddresses(primary).map((address) => ({ address })),
      run: ['pg_isready', '--host={{row.address}}', `--port=${primaryPort}`],
      ok_exit_codes: [NO_RESPONSE],
      budget: '15s',
    },
  ];
}

function listPromotion({ lastChange, isSynchronous }: Standby): Step[] {
  const promote = query(PROMOTE_STEP, 'Promote the standby', 'SELECT pg_promote(true, 600)', {
    text: 'It first replays all that it has received. The old primary can then only come back as a standby.',
    expect: { equals: 't' },
    point_of_no_return: true,
  });
  const measure = query('newest-change', 'Measure the data loss', LAST_CHANGE, {
    capture: { newest_row: { stdout: true, type: 'datetime' } },
  });
  const desynchronise = [
    query('no-sync', 'Stop waiting for a synchronous standby', "ALTER SYSTEM SET synchronous_standby_names = ''"),
    query('reload', 'Reload the settings', 'SELECT pg_reload_conf()', { expect: { equals: 't' } }),
  ];
  const write = query('write', 'Check that it accepts writes', 'SELECT txid_current() > 0', {
    expect: { equals: 't' },
  });
  return [promote, ...(lastChange === null ? [] : [measure]), ...(isSynchronous ? desynchronise : []), write];
}

function listHandOver(standby: Standby): Step[] {
  const { primary, host, server } = standby;
  const [old, own] = [primary, host].map(({ system }) => escapeMarkdown(systemName(system)));
  const manual = (id: string, title: string, confirm: string, text: string): Step => ({
    title,
    text,
    id,
    kind: 'manual',
    confirm,
    budget: '15m',
  });
  const newStandby = manual(
    NEW_STANDBY,
    'Create a new standby',
    'A new standby streams, or the risk is accepted.',
    'On a new server, run `pg_basebackup --write-recovery-conf` against the new primary. Never start the old data directory.',
  );
  return [
    {
      ...manual(
        'cutover',
        'Switch the clients to the new primary',
        'Users can write again.',
        `Change their address, or its DNS record: {{addresses}}. The port is ${server.port}. The standby has its own \`listen_addresses\`, \`pg_hba.conf\` and firewall, which must admit them.`,
      ),
      restores_service: true,
    },
    manual(
      'backups-follow',
      'Back up the new primary',
      'A backup of the new primary has completed.',
      `The backup job of ${old} is gone. Create one on ${own}, at least until you fail back. If it stays the primary, add that server to Blackstart again, and remove ${old}.`,
    ),
    ...(canFailBack(standby) ? [] : [newStandby]),
  ];
}

function formatStage(title: string, steps: readonly Step[]): string {
  const parts = steps.flatMap(({ title: heading, text, ...block }) => [
    `### ${heading}`,
    ...(text === undefined ? [] : [text]),
    formatBlock('step', block),
  ]);
  return [`## ${title}`, ...parts].join('\n\n');
}

/** Returns the addresses that replace the old primary's, in the format of a rebuild's parameter. */
export const addressesAfterFailover = ({ front }: Runbook): string =>
  String(front.params?.['addresses']?.default ?? '');

export const failoverPathOf = (dataDir: string, { primary, host }: KnownStandby): string =>
  join(dataDir, 'failovers', primary.system, host.system, `${failoverIdOf(primary.system)}.runbook.md`);

/**
 * The files are signed, unless the device key is locked.
 * @returns The path of the runbook.
 */
export function writeFailoverRunbook(
  { dataDir, journal, options }: DataFolder,
  standby: Standby,
  { system, owner, targets }: FrontMatter,
): string {
  const { host, server, login, lastChange } = standby;
  const { ssh, port, via, identity, sudo } = login;
  const definition = {
    blackstart: 1,
    system,
    title: systemName(system),
    owner,
    reviewed: iso(options.clock.now()).slice(0, 10),
    places: {
      standby: { ssh, port, via, sudo, identity: identity && escapeTemplate(identity) },
      'standby-db': { postgres: 'postgres', port: server.port, on: 'standby' },
    },
  };
  const front = {
    blackstart: 1,
    id: failoverIdOf(system),
    title: `Promote the standby on ${systemName(host.system)}`,
    system,
    severity: 'critical',
    scenario: 'The primary database is lost, and its standby still runs.',
    targets: { rto: targets?.rto, rpo: targets?.rpo, rpo_from: lastChange === null ? undefined : 'newest_row' },
    params: { addresses: { type: 'string', default: formatAddressMap(mapToStandby(standby)) } },
  };
  const stages = [
    formatStage('Fence', listFencing(standby)),
    formatStage('Promote', listPromotion(standby)),
    formatStage('Hand over', listHandOver(standby)),
    ...(canFailBack(standby) ? [formatBlock('former-ids', { removed: [NEW_STANDBY] })] : []),
  ];
  const path = failoverPathOf(dataDir, standby);
  const folder = dirname(path);
  withDiskErrors('writing the failover runbook', () => {
    rmSync(folder, { recursive: true, force: true });
    createPrivateFolder(folder);
    writeFileDurably(join(folder, 'system.yaml'), `${formatYaml(definition)}\n`);
    writeFileDurably(path, `---\n${formatYaml(front)}\n---\n${stages.join('\n\n')}\n`);
    if (journal.device.locked === null) signRunbooks(folder, [journal.deviceSigner()], 1);
  });
  return path;
}
