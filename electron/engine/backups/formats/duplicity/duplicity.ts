/**
 * The `duplicity` format: a full backup and its incrementals in a local directory. The restore is delegated to
 * Duplicity.
 */
import { mkdirSync, readdirSync, renameSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { isFile, tryReadText } from '../../../base/files/file-access.ts';
import { findProgramPath } from '../../../base/tool/find-program.ts';
import { createTemporaryFolder, removeAfter } from '../../../base/tool/temporary-folder.ts';
import { diskFull, saysDiskFull } from '../../core/laptop-faults.ts';
import { type BackupContext, requireSecret } from '../../core/context.ts';
import { runProgram } from '../../core/run-program.ts';
import { FILES } from '../../contents/content.ts';
import { backupFailed, FaultError } from '../../core/fault.ts';
import type { RepositoryFormat } from '../format.ts';
import { detectEncryption } from '../../layers/detect-encryption.ts';
import {
  localRepositoryPath,
  listSnapshots,
  type OpenedSnapshot,
  type SnapshotWork,
  readSnapshots,
} from '../read-snapshots.ts';
import { BACKUP_SECRET, type BackupSpec, emptyBackupFacts } from '../../core/spec.ts';
import { chainOf, findBackupSets, timeOfSet, volumeMissing } from './backup-sets.ts';
import { InconclusiveError, type CheckVerdict } from '../../core/outcome.ts';

type Chain = ReturnType<typeof chainOf>;

export const duplicity: RepositoryFormat = {
  title: () => 'Duplicity backup',
  marks: {
    folder: /\/duplicity-(?:full|inc|new)[.-][^/]+$/u,
    members: /\/duplicity-[^/]+$/u,
    likeness(names, path) {
      if (names.some((name) => /\.difftar|\.(?:manifest|sigtar)\.gpg$/u.test(name))) return 'sure';
      // Duplicity's cache has decrypted manifests and no volumes. Only the path distinguishes it from an unencrypted
      // chain whose volumes are missing.
      if (
        /\/\.?cache\/(?:duplicity|deja-dup)\/[^/]+\/$/u.test(path) ||
        !names.some((name) => /\.(?:manifest|sigtar)/u.test(name))
      )
        return 'chance';
      return /cache|\/[0-9a-f]{32}\/|\/duply_/u.test(path) ? 'doubtful' : 'sure';
    },
  },
  content: FILES,
  stockCommands: ({ input, copy, folder, keyFile }) => [
    {
      run: [
        'duplicity',
        'restore',
        ...(keyFile === null ? ['--no-encryption'] : []),
        `--time=${copy.replace(/^.*(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z.*$/u, '$1-$2-$3T$4:$5:$6Z')}`,
        `file://${input.file}`,
        folder,
      ],
    },
  ],
  mayHavePassword: true,
  repository: {
    title: 'Duplicity chain',
    isAlwaysEncrypted: false,
    marksIn: () => [],
    indexOf: (paths) => paths.filter((path) => path.includes('.manifest')),
    copies: (spec, context) => withDuplicity(spec, context, listSnapshots),
    read: (task) => withDuplicity(task.spec, task.context, (spec, reader) => readSnapshots({ ...task, spec }, reader)),
  },
};

async function withDuplicity<T>(
  spec: BackupSpec,
  context: BackupContext,
  work: SnapshotWork<T>,
): Promise<T | CheckVerdict> {
  const at = localRepositoryPath(spec, 'Duplicity chain', context);
  const sets = findBackupSets(at);
  if (sets.length === 0)
    return backupFailed('missing', `No Duplicity chain was found at ${at}.`, emptyBackupFacts(spec, at));
  return work(
    { ...spec, at },
    {
      program: 'duplicity',
      noun: 'set',
      intact: 'all volumes of the chain are present and match their manifest checksums',
      list: async () => sets.map((set) => ({ name: set.name, size: set.size, madeMs: timeOfSet(set), series: [] })),
      open: async ({ name }) => openChain(at, chainOf(name, sets), context),
    },
  );
}

function openChain(folder: string, chain: Chain, context: BackupContext): OpenedSnapshot {
  const files = chain.flatMap(({ manifest, volumes }) => [manifest, ...volumes.values()]);
  const empty = files.find((file) => statSync(join(folder, file)).size === 0);
  if (empty !== undefined) throw new FaultError(`the file ${empty} is empty`, 'cut-off');
  const sealed = files.find((file) => file.endsWith('.gpg'));
  if (sealed !== undefined && detectEncryption(join(folder, sealed))?.needs === 'key')
    throw new InconclusiveError(
      'unsupported',
      'Duplicity chains encrypted with a public key are not supported. Test this chain with: duplicity verify',
    );
  const passphrase =
    sealed === undefined
      ? null
      : requireSecret(context, context.passwordSecret ?? BACKUP_SECRET, 'the chain cannot be decrypted');
  return {
    size: chain.reduce((sum, { size }) => sum + size, 0),
    restore: (target, guarded) =>
      removeAfter(createTemporaryFolder(context.scratchDir), async (home) => {
        // Expose only this chain, so Duplicity cannot select another one or write to the backup directory.
        mkdirSync(join(home, 'chain'));
        for (const file of files) symlinkSync(join(folder, file), join(home, 'chain', file));
        const cache = join(home, 'cache', 'chain');
        await restoreChain(home, passphrase?.bytes(), guarded).catch((thrown: unknown) => {
          // If a file spans a missing volume, Duplicity exits without an error message.
          if (thrown instanceof InconclusiveError && thrown.reason === 'unsupported')
            for (const set of chain) compareWithManifest(set, cache);
          throw thrown;
        });
        for (const set of chain) compareWithManifest(set, cache);
        const restored = join(home, 'files');
        if (isFile(restored)) return renameSync(restored, join(target, 'backup'));
        for (const name of readdirSync(restored)) renameSync(join(restored, name), join(target, name));
      }),
  };
}

async function restoreChain(home: string, passphrase: Uint8Array | undefined, context: BackupContext): Promise<void> {
  const program = findProgramPath('duplicity', context.env);
  if (program === null)
    throw new InconclusiveError(
      'tool-missing',
      'The backup is a Duplicity chain, but duplicity is not installed on this laptop. Install the duplicity package.',
    );
  const { ok, stdout, stderr } = await runProgram(context, {
    argv: [
      program,
      'restore',
      '--archive-dir=cache',
      '--name=chain',
      '--tempdir=.',
      '--num-retries=1',
      passphrase === undefined ? '--no-encryption' : '--gpg-options=--no-autostart --no-symkey-cache',
      'file://chain',
      'files',
    ],
    cwd: home,
    // Duplicity only reads a passphrase from a terminal or the environment.
    env: { HOME: home, GNUPGHOME: home, LC_ALL: 'C.UTF-8', PASSPHRASE: Buffer.from(passphrase ?? []).toString('utf8') },
  });
  const text = `${stderr.text}\n${stdout.text}`;
  if (saysDiskFull(text)) throw diskFull();
  // After these errors, Duplicity skips the file and still exits with 0.
  if (/^Error '.*' patching /mu.test(text))
    throw new FaultError('the chain is corrupt: an incremental patch does not apply to its file');
  if (ok) return;
  if (/Bad session key/iu.test(text)) throw new FaultError('the passphrase is incorrect', 'wrong-key');
  if (/Permission denied/u.test(text))
    throw new InconclusiveError(
      'no-permission',
      'Permission denied for some files in the chain. Grant your account read access, or run as root.',
    );
  const found =
    /hash mismatch|manipulated|invalid packet|no valid OpenPGP data|decryption failed|ManifestError|VolumeInfoError|No backup chains/iu.exec(
      text,
    );
  throw found === null
    ? new InconclusiveError('unsupported', 'Duplicity failed on this laptop. For details, run: duplicity verify')
    : new FaultError(`the chain is corrupt: Duplicity reports "${found[0]}"`);
}

/**
 * Duplicity does not detect that the last volumes of a set are missing.
 * @param cache Directory with the decrypted manifests.
 */
function compareWithManifest(set: Chain[number], cache: string): void {
  const text = tryReadText(join(cache, set.manifest.replace(/\.(?:gpg|gz)$/u, '')));
  if (text === null)
    throw new InconclusiveError(
      'unsupported',
      'Duplicity did not produce the manifests of the chain on this laptop. For details, run: duplicity verify',
    );
  const listed = text.match(/^Volume \d+:/gmu)?.length ?? 0;
  if (listed > set.volumes.size) throw volumeMissing(set);
  if (listed < set.volumes.size) throw new FaultError(`the manifest of set ${set.name} is truncated`, 'cut-off');
}
