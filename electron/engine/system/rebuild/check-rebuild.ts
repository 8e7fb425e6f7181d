/** Checks the snapshot on this laptop and the target of a rebuild, and lists all problems at once. Changes nothing. */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { EngineError } from '../../../contract/errors.ts';
import { describeUnacceptedKey } from '../../../contract/host-key.ts';
import type { RebuildCheck, RebuildFinding } from '../../../contract/rebuild.ts';
import { type Snapshot, SNAPSHOT_CREDENTIAL } from '../../../contract/snapshot.ts';
import type { SnapshotSettings, SystemFile } from '../../../contract/system.ts';
import type { OpenedSnapshot } from '../snapshot/source.ts';
import type { SnapshotStore } from '../snapshot/store.ts';
import { planAddresses } from './addresses.ts';
import { failed, orPassed, passed, warning } from './findings.ts';
import { dataFolders, HostFacts, inspectionScript } from './host-facts.ts';
import { judgeDisks, judgePorts, judgeProcessor, judgePrograms } from './judge-host.ts';
import { platformOf } from './platforms.ts';
import { changesSinceAccepted } from './select-snapshot.ts';
import type { RunCommand } from './task.ts';

export interface CheckRequest {
  store: SnapshotStore;
  snapshot: Snapshot;
  settings: SnapshotSettings;
  works: SystemFile['works'];
  /** Null if the snapshot key is not available. */
  open: (() => Promise<OpenedSnapshot>) | null;
  /** Runs `sh -s` on the target. */
  run: RunCommand;
  /** The target's SSH host name. Null in a sandbox. */
  host: string | null;
  /** A rehearsal replaces remote volumes with local ones. */
  isLive: boolean;
  /** The parameter `addresses`. */
  addresses: string;
  /** The same run found the target empty before, so what is there now is its own work. */
  wasEmpty: boolean;
  /** Compares only the sizes of the layers. */
  isQuick: boolean;
  signal: AbortSignal;
}

export async function checkRebuild(request: CheckRequest): Promise<RebuildCheck> {
  const { store, snapshot, settings, wasEmpty, works } = request;
  const platform = platformOf(snapshot);
  const script = inspectionScript(snapshot, platform.inspection(snapshot));
  const [answer, images, { files, findings: ofKey }] = await Promise.all([
    request.run({ bytes: Buffer.from(script) }),
    checkImages(request),
    checkKey(request),
  ]);
  const facts = new HostFacts(answer.stdout);
  const known = {
    snapshot: { id: snapshot.id, taken_at: snapshot.taken_at },
    changes: changesSinceAccepted(store, snapshot),
  };
  const gaps = snapshot.gaps
    .filter(({ severity }) => severity === 'fail')
    .map(({ text }): RebuildFinding => ({ about: 'snapshot', outcome: 'warn', text, fix: null }));
  const ofLaptop = [...ofKey, ...images, ...gaps];
  if (!answer.ok || !facts.isComplete) {
    const fix = answer.isStarted
      ? /\bsudo\b/u.test(answer.error)
        ? 'Install sudo on the target and allow it without a password, or log in as root.'
        : 'The login must be root, or the target needs sudo: true and sudo without a password.'
      : 'Check the address, and add your public key to authorized_keys on the target.';
    const login: RebuildFinding =
      answer.hostKey === undefined
        ? failed('login', answer.error || 'The target did not run the inspection.', fix)
        : { about: 'login', outcome: 'unknown', text: describeUnacceptedKey(answer.hostKey), fix: null };
    const findings = [...ofLaptop, login];
    const key = answer.hostKey === undefined ? {} : { host_key: answer.hostKey };
    // What was not inspected must not be overwritten without a confirmation.
    return { ...known, ...key, findings, is_occupied: true, target_address: null, addresses: {} };
  }
  const inspected = { snapshot, settings, store, facts };
  const report = platform.judge(inspected);
  const filled = facts.all('filled').flatMap(([index]) => dataFolders(snapshot)[Number(index)]?.name ?? []);
  const present = wasEmpty ? [] : [...report.present, ...filled.map((path) => `files in ${path}`)];
  const remote = request.isLive ? report.remote : [];
  const { map, findings: ofAddresses } = planAddresses(snapshot, files, facts, request.addresses);
  const holds = `The target already holds ${snapshot.system}: ${present.slice(0, 8).join(', ')}.`;
  const ofContent =
    present.length === 0
      ? []
      : [warning('content', holds, 'Use another host, or confirm the overwrite when the run asks.')];
  const findings = [
    ...ofLaptop,
    passed('login', 'Connected and authenticated.'),
    ...judgeProcessor(inspected),
    ...judgePrograms(inspected, works !== undefined && 'http' in works),
    ...report.findings,
    ...judgeDisks(inspected, report, wasEmpty),
    ...judgePorts(inspected, report, map),
    ...ofAddresses,
    ...orPassed(
      [
        ...ofContent,
        ...remote.map((name) =>
          warning(
            'content',
            `The ${name} is remote storage, which may still hold the old site's data. The rebuild can overwrite it.`,
            'Copy what you need from it first, then confirm the overwrite when the run asks.',
          ),
        ),
      ],
      'content',
      `The target does not hold ${snapshot.system}${wasEmpty ? ", apart from this run's work" : ''}.`,
    ),
  ];
  const target_address = (await resolveHost(request.host)) ?? facts.addresses[0] ?? null;
  return { ...known, findings, is_occupied: present.length + remote.length > 0, target_address, addresses: map };
}

async function checkImages({ store, snapshot, isQuick, signal }: CheckRequest): Promise<RebuildFinding[]> {
  const fix = `Choose another snapshot. To list them, run: blackstart system snapshots ${snapshot.system}`;
  const problems = await store.images.verify(snapshot, { depth: isQuick ? 'sizes' : 'changed', signal });
  const found = problems.map(({ text }) => failed('images', text, fix));
  return orPassed(
    found,
    'images',
    isQuick ? 'All images are on this laptop.' : 'All images were verified in the last 24 hours, and are unchanged.',
  );
}

async function checkKey({
  open,
}: CheckRequest): Promise<{ files: OpenedSnapshot['files']; findings: RebuildFinding[] }> {
  if (open === null) {
    const fix = `The run asks you to unlock the credential ${SNAPSHOT_CREDENTIAL}, or to enter the key.`;
    return { files: [], findings: [warning('key', 'The snapshot key is locked or not on this laptop.', fix)] };
  }
  try {
    return { files: (await open()).files, findings: [passed('key', 'The snapshot key decrypts the snapshot.')] };
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return { files: [], findings: [failed('key', thrown.message, thrown.hint ?? 'Choose another snapshot.')] };
  }
}

/** Behind NAT, the address that users reach is on none of the host's interfaces. */
async function resolveHost(host: string | null): Promise<string | null> {
  if (host === null || isIP(host) !== 0) return host;
  const found = lookup(host, { order: 'ipv4first' }).then(({ address }) => address);
  return Promise.race([found, delay(2_000, null, { ref: false })]).catch(() => null);
}
