/** Lists the contents of verified backups and of the recovery kit. File contents are never stored. */
import { createHash, type Hash } from 'node:crypto';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { KitFile } from '../../../contract/kit.ts';
import type { RestoreTest } from '../../../contract/restore-test.ts';
import type { DataFolderOptions } from '../../data-folder/open/folder-options.ts';
import type { DataFolderReader } from '../../data-folder/open/read-data-folder.ts';
import { hashFile } from '../../base/files/hash-file.ts';
import { kitRoot } from '../../base/files/kit-folder.ts';
import { parseKitManifest, readKitManifestNote } from '../../runbooks/kit/kit-manifest.ts';
import { splitNote } from '../../base/signed-note/note.ts';
import { attempt } from '../../base/platform/attempt.ts';
import { withTestContext } from '../../checks/restore-test/test-context.ts';
import { readTar } from '../../backups/formats/tar/read-tar.ts';
import { selectNames } from '../../backups/core/file-list.ts';
import type { BackupContext } from '../../backups/core/context.ts';
import { runProbe } from '../../checks/readiness/run-probe.ts';
import { createRunTool } from '../../base/tool/run-tool.ts';
import { listAt, textAt } from '../../base/files/foreign-yaml.ts';
import type { Inventory } from '../../snapshots/inventory/inventory.ts';
import {
  describeBackup,
  listKnownBackups,
  listKnownChecks,
  type KnownBackup,
  type KnownCheck,
} from './known-backups.ts';
import { readLocalContent, type LocalContent, type Members } from './match-files.ts';
import { FORMAT_IDS, FORMATS } from '../../detection/formats/registry.ts';
import { FILES } from '../../backups/contents/content.ts';
import type { RestoredQuestions } from '../../restore/open/open-backup.ts';

export interface CoverEvidence {
  backups: KnownBackup[];
  checks: KnownCheck[];
  kit: KitFile[];
  /** `path` is the backup path, or null for the kit. */
  listings: { holder: string; path: string | null; madeMs: number; members: Members }[];
  images: { holder: string; tags: string[]; digest: string | undefined }[];
  local: Map<string, LocalContent | null>;
}

export interface EvidenceHost {
  folder: DataFolderReader;
  options: DataFolderOptions;
  signal: AbortSignal;
  progress(text: string): void;
  /** Runs a new restore test on the latest backup. If omitted, only archives that need no key are listed. */
  restore?: ((earlier: RestoreTest, look: RestoredQuestions['whileRestored']) => Promise<RestoreTest>) | undefined;
}

export async function collectEvidence(inventory: Inventory, host: EvidenceHost): Promise<CoverEvidence> {
  const { folder, options, signal } = host;
  const checks = listKnownChecks(folder, inventory.runbooks);
  const backups = listKnownBackups(folder.proofs.list(), checks, options.clock.now());
  const { imported } = folder.kit();
  const root = kitRoot(folder.dataDir);
  if (typeof imported?.problem === 'string') inventory.notes.add(`The recovery kit was ignored: ${imported.problem}`);
  const kit = imported?.problem === null ? [...parseKitManifest(splitNote(readKitManifestNote(root)).text).files] : [];
  const images = checks
    .filter(({ kind, isGood }) => kind === 'image' && isGood)
    .map(({ name, evidence }) => imageOf(`check ${name}`, evidence));
  const found: CoverEvidence = { backups, checks, kit, images, listings: [], local: new Map() };
  const archives = backups.filter(
    ({ fault, engine }) =>
      fault === null && (engine === '' || FORMAT_IDS.some((one) => one === engine && FORMATS[one].content === FILES)),
  );
  if (archives.length + kit.length === 0) return found;

  for (const { path } of inventory.assets.values())
    if (path !== undefined && !found.local.has(path)) found.local.set(path, await readLocalContent(path));
  const sizes = new Set([...found.local.values()].flatMap((one) => one?.samples.map(({ size }) => size) ?? []));
  const deps = { ...options, runTool: createRunTool({ node: options.nodePath }), keychain: folder.credentials };
  await withTestContext(deps, { at: root }, { signal }, async (context) => {
    for (const backup of archives) {
      if (backup.proof === undefined && archives.some(({ path, proof }) => path === backup.path && proof !== undefined))
        continue;
      host.progress(`Listing backup ${backup.name}…`);
      const members = (await listArchive(backup, sizes, context)) ?? (await listByRestoring(backup, sizes, host));
      if (members !== null)
        found.listings.push({
          holder: describeBackup(backup),
          path: backup.path,
          madeMs: Date.parse(backup.madeAt),
          members,
        });
      else if (backup.engine !== '') inventory.notes.add(describeUnlisted(backup));
    }
    for (const { path } of kit.filter((file) => file.kind === 'image' && !file.path.includes('/blobs/'))) {
      const { outcome, evidence } = await runProbe(
        { kind: 'image', format: 'docker-archive', at: join(root, path.replace(/\/oci-layout$/u, '')) },
        context,
      );
      if (outcome === 'pass') images.push(imageOf(`kit file ${path}`, evidence));
    }
  });
  if (imported !== null)
    found.listings.push({
      holder: 'the recovery kit',
      path: null,
      madeMs: Infinity,
      members: new Map(kit.map((file) => [`kit/${file.path}`, file])),
    });
  return found;
}

function describeUnlisted({ name, fault, proof }: KnownBackup): string {
  if (fault !== null) return `Backup ${name} ${fault}.`;
  return `Cannot list the files in backup ${name}: it is encrypted, remote, or has changed since its last restore test. ${proof === undefined ? 'Run "prove" on it, then add' : 'Add'} --restore to list them.`;
}

function imageOf(holder: string, evidence: unknown): CoverEvidence['images'][number] {
  return {
    holder,
    tags: listAt(evidence, 'tags').flatMap((tag) => textAt(tag) ?? []),
    digest: textAt(evidence, 'manifest'),
  };
}

async function listArchive(
  { path, provenAt }: KnownBackup,
  sizes: ReadonlySet<number>,
  context: BackupContext,
): Promise<Members | null> {
  const state = attempt(() => statSync(path));
  if (state === null || !state.isFile() || state.ctimeMs > Date.parse(provenAt)) return null;
  const digests = new Map<string, Hash>();
  const reading = await readTar(path, context, (name, size) => {
    digests.delete(name);
    if (!sizes.has(size)) return null;
    const digest = createHash('sha256');
    digests.set(name, digest);
    return (chunk) => void digest.update(chunk);
  }).catch(() => null);
  if (reading?.ended !== true) return null;
  return new Map(
    [...reading.files].map(([name, size]) => [name, { size, sha256: digests.get(name)?.digest('hex') ?? '' }]),
  );
}

/** Updates `backup` in place with the result of the new restore test. */
async function listByRestoring(
  backup: KnownBackup,
  sizes: ReadonlySet<number>,
  { restore, options }: EvidenceHost,
): Promise<Members | null> {
  if (restore === undefined || backup.proof === undefined) return null;
  const members = new Map<string, { size: number; sha256: string }>();
  const proof = await restore(backup.proof, async (_query, _tables, restored) => {
    if (restored === undefined) return;
    const folder = await restored.onDisk(selectNames(restored.list, ({ size }) => sizes.has(size)));
    for (const { name, size } of restored.list)
      members.set(name, sizes.has(size) ? await hashFile(join(folder, name)) : { size, sha256: '' });
  });
  Object.assign(backup, listKnownBackups([proof], [], options.clock.now())[0]);
  return backup.fault === null ? members : null;
}
