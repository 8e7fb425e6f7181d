/** Checks the snapshot on this laptop and the target of a rebuild, and lists all problems at once. Changes nothing. */
import { EngineError } from '../../contract/errors.ts';
import type { RebuildCheck, RebuildFinding } from '../../contract/rebuild.ts';
import { hasLayers, SNAPSHOT_CREDENTIAL } from '../../contract/snapshot.ts';
import type { OpenedSnapshot } from '../snapshots/store/source.ts';
import { checkCertificates } from '../rebuild/expired-certificates.ts';
import { failed, orPassed, passed, warning } from '../rebuild/findings.ts';
import type { CheckRequest, TargetReport } from '../rebuild/platform.ts';
import { platformOf } from './registry.ts';
import { changesSinceAccepted } from '../rebuild/select-snapshot.ts';
import { checkSnapshotAge } from '../rebuild/snapshot-age.ts';
import { findLaptopShortage, withRestoredSizes } from '../rebuild/restored-sizes.ts';
import { freeBytes } from '../base/files/file-access.ts';
import { listSome } from '../backups/contents/list-some.ts';
import { ownAddresses } from '../rebuild/addresses.ts';
import { modelOf } from '../runbooks/system-file/platforms/models.ts';
import { judgeProvisions, listProvisions } from '../rebuild/provisions.ts';

export async function checkRebuild(given: CheckRequest): Promise<RebuildCheck> {
  const request =
    given.sizes === undefined ? given : { ...given, snapshot: withRestoredSizes(given.snapshot, given.sizes) };
  const { store, snapshot, wasEmpty } = request;
  const key = checkKey(request);
  const platform = platformOf(snapshot);
  const inspection = platform.inspect(
    request,
    key.then(({ files }) => files),
  );
  const findTargetAddress = async (): Promise<string | null> => (await inspection).target_address;
  const [images, { findings: ofKey }, report, oldSite] = await Promise.all([
    // Opening a snapshot also decrypts the layers of an imported kit.
    key.then(() => checkImages(request)),
    key,
    inspection,
    request.isLive ? platform.probeOldSite({ ...request, findTargetAddress }) : null,
  ]);
  const { content, findings: ofTarget, ...found } = report;
  const gaps = snapshot.gaps
    .filter(({ severity }) => severity === 'fail')
    .map(({ text }): RebuildFinding => ({ about: 'snapshot', outcome: 'warn', text, fix: null }));
  const ofNeighbours = new Set(request.listNeighbourContent?.());
  const present = wasEmpty ? [] : (content?.present ?? []).filter((name) => !ofNeighbours.has(name));
  const foreign = wasEmpty || !request.isLive ? [] : (content?.foreign ?? []);
  const inUse = [
    ...describeRival(request),
    ...(request.isLive && present.length > 0 ? describeUse(request, report, oldSite === null) : []),
    ...(foreign.length > 0 ? [`The target is in use: it has ${listSome(foreign)}.`] : []),
  ].join(' ');
  const holds =
    present.length > 0 ? `The target already holds ${snapshot.system}: ${present.slice(0, 8).join(', ')}.` : '';
  const ofContent = `${inUse} ${holds}`.trim();
  const occupied = [
    ...(ofContent === ''
      ? []
      : [warning('content', ofContent, 'Use another target, or confirm the overwrite when the run asks.')]),
    ...(content?.remote ?? []).map((name) =>
      warning(
        'content',
        `The ${name} is remote storage, which may still hold the old site's data. The rebuild can overwrite it.`,
        'Copy what you need from it first, then confirm the overwrite when the run asks.',
      ),
    ),
  ];
  const empty = `The target does not hold ${snapshot.system}${wasEmpty ? ", apart from this run's work" : ''}.`;
  return {
    snapshot: { id: snapshot.id, taken_at: snapshot.taken_at },
    changes: changesSinceAccepted(store, snapshot),
    ...found,
    ...(oldSite === null ? {} : { old_site: oldSite }),
    ...(inUse === '' ? {} : { in_use: inUse }),
    findings: [
      ...ofKey,
      ...images,
      ...checkLaptopSpace(request),
      ...gaps,
      ...checkSnapshotAge(store, snapshot, request.restorePoint),
      ...(await checkCertificates(snapshot, request.now)),
      ...ofTarget,
      ...(request.isLive && modelOf(snapshot).site === 'cluster'
        ? judgeProvisions(listProvisions(snapshot, request.settings))
        : []),
      ...(content === null ? [] : orPassed(occupied, 'content', empty)),
    ],
    // What was not inspected must not be overwritten without a confirmation.
    is_occupied: content === null || occupied.length > 0,
  };
}

const describeRival = ({ rival }: CheckRequest): string[] =>
  rival === undefined ? [] : [`Another run owns the target, and may still be open: ${rival}.`];

/** @param isUnprobed The old site was not probed, because the target has its address. */
function describeUse({ snapshot, hosts }: CheckRequest, report: TargetReport, isUnprobed: boolean): string[] {
  const { content, host_addresses: addresses = [], target_name: name } = report;
  const isServer = modelOf(snapshot).site === 'server';
  // Private addresses repeat across networks, so the name must match too.
  const isAlias = name === snapshot.host?.name && ownAddresses(snapshot).some((one) => addresses.includes(one));
  const isProduction = isAlias || (isUnprobed && (hosts !== null || !isServer));
  const running = content?.running ?? [];
  return [
    ...(isProduction
      ? [`The target is the current production ${isServer ? 'server' : 'namespace'} of ${snapshot.system}.`]
      : []),
    ...(running.length > 0 ? [`The application is running on the target: ${listSome(running)}.`] : []),
  ];
}

function checkLaptopSpace({ store, sizes }: CheckRequest): RebuildFinding[] {
  const shortage = sizes === undefined ? null : findLaptopShortage(sizes, freeBytes(store.dataDir));
  return shortage === null ? [] : [failed('disk', shortage, 'Free up space on this laptop.')];
}

async function checkImages({ store, snapshot, isQuick, signal }: CheckRequest): Promise<RebuildFinding[]> {
  const problems = await store.images.verify(snapshot, { depth: isQuick ? 'sizes' : 'changed', signal });
  const found = problems.map(({ text, isEncrypted }) =>
    isEncrypted
      ? warning('images', text, 'The run decrypts it once it has the snapshot key.')
      : failed('images', text, store.adviseOnCorruption(snapshot)),
  );
  return orPassed(
    found,
    'images',
    isQuick || snapshot.images.some(hasLayers)
      ? 'All images are on this laptop.'
      : 'All images were verified in the last 24 hours, and are unchanged.',
  );
}

async function checkKey({
  open,
}: CheckRequest): Promise<{ files: OpenedSnapshot['files'] | null; findings: RebuildFinding[] }> {
  if (open === null) {
    const fix = `The run asks you to unlock the credential ${SNAPSHOT_CREDENTIAL}, or to enter the key.`;
    return { files: null, findings: [warning('key', 'The snapshot key is locked or not on this laptop.', fix)] };
  }
  try {
    return { files: (await open()).files, findings: [passed('key', 'The snapshot key decrypts the snapshot.')] };
  } catch (thrown) {
    if (!(thrown instanceof EngineError)) throw thrown;
    return { files: null, findings: [failed('key', thrown.message, thrown.hint ?? 'Choose another snapshot.')] };
  }
}
