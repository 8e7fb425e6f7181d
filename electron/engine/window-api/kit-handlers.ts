/** IPC handlers for the recovery kit: overview, packing, import and opening. */
import type { LongTasks } from './long-tasks.ts';
import { EngineError } from '../../contract/errors.ts';
import { KIT_STAGES, type KitImportProgress } from '../../contract/kit.ts';
import { parseVerifier } from '../base/signed-note/note.ts';
import { keyFingerprint } from '../audit-log/journal/hash-to-words.ts';
import { verifyPackedKit } from '../runbooks/kit/verify-kit.ts';
import { viewPackedKit } from '../features/kit/view-kit.ts';
import { addTrustedKey, readTrustedKeys } from '../data-folder/open/trusted-keys.ts';
import { packKit } from '../features/kit/pack-kit.ts';
import { bytesOf, openKit } from '../features/kit/open-kit.ts';
import { setUpKit } from '../features/kit/set-up-kit.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';
import { fetchKit } from '../features/nightly-server/fetch-kit.ts';
import { acceptKitChanges, reviewKit } from '../features/nightly-server/review-kit.ts';
import { matchSigner, readKitLabel } from '../features/kit/kit-signer.ts';

interface Watch {
  signal: AbortSignal;
  onProgress(progress: KitImportProgress): void;
}

/** Running steps may be reading from the current kit. */
function refuseDuringRuns(folders: RealAndDemoFolders): void {
  const live = folders.liveRuns().map(({ id }) => id);
  if (live.length > 0)
    throw new EngineError('refused', `Cannot import a recovery kit while a run is in progress (${live.join(', ')}).`, {
      hint: 'Finish the run first, then import the kit.',
    });
}

export function kitHandlers(folders: RealAndDemoFolders, say: EventPublisher, tasks: LongTasks) {
  const { real } = folders;
  /** One kit is packed, verified or imported at a time. */
  const copy = async <T>(title: string, stages: string[], work: (watch: Watch) => Promise<T>): Promise<T> => {
    if (tasks.find('kit') !== undefined)
      throw new EngineError('refused', 'Another kit is still being copied.', { hint: 'Wait for it to finish.' });
    return tasks
      .run({ kind: 'kit', title, stages }, (task) => {
        task.report({});
        const onProgress: Watch['onProgress'] = ({ doing, done, total, eta_s: left }) =>
          task.report(
            Object.values<string>(KIT_STAGES).includes(doing)
              ? { stage: doing, done_bytes: done, total_bytes: total || null, left_ms: left && left * 1000 }
              : { doing },
          );
        return work({ signal: task.signal, onProgress });
      })
      .finally(() => say.emitWithHomeChange({ event: 'runbooks.changed' }));
  };
  return {
    'kit.view': () => viewPackedKit(real),
    'kit.verify': ({ folder }) => {
      const { journal, dataDir, options } = real;
      const verifiers = readTrustedKeys(dataDir, journal.device.vkey);
      return copy('Verifying the kit', [KIT_STAGES.read], (watch) =>
        verifyPackedKit(journal, folder, verifiers, { ...watch, clock: options.clock }),
      );
    },
    'kit.pack': async ({ to, by, kept_at: keptAt, backups: withBackups, accepts_other_files: acceptsOtherFiles }) => {
      const { collect, snapshots, backups, programs, sign } = KIT_STAGES;
      const stages = [collect, snapshots, backups, programs, sign];
      const packed = await copy('Packing the kit', stages, (watch) =>
        packKit(real, { to, by, keptAt, withProgram: true, withBackups, acceptsOtherFiles, ...watch }),
      );
      return { packed, fingerprint: keyFingerprint(packed.signer) };
    },
    'kit.label': ({ folder }) => readKitLabel(real, folder),
    'kit.signer': ({ vkey, shares }) => {
      try {
        return { match: matchSigner([vkey], bytesOf({ shares })) };
      } finally {
        for (const { bytes } of shares) bytes.fill(0);
      }
    },
    'kit.look': async ({ folder, trust }) => real.kits.plan(folder, trust === undefined ? [] : [trust]),
    'kit.import': async ({ trust, keeps_trust, ...request }) => {
      refuseDuringRuns(folders);
      if (trust !== undefined && keeps_trust === true) addTrustedKey(real.dataDir, parseVerifier(trust));
      const { kit, overridden } = await copy('Importing the kit', [KIT_STAGES.copy], (watch) =>
        setUpKit(real, { ...request, trust: trust === undefined ? [] : [trust], ...watch }),
      );
      return { kit, overridden };
    },
    'kit.fetch': async ({ before }) => {
      refuseDuringRuns(folders);
      // The start form asks again when the operator reports an attack.
      while (tasks.find('kit') !== undefined) await tasks.wait(['kit']);
      return copy('Fetching the published kit', ['Download the kit'], ({ signal }) =>
        fetchKit(real, { signal, before: before === undefined ? undefined : Date.parse(before) }),
      );
    },
    'kit.review': () => reviewKit(real),
    'kit.accept': async (request) => {
      refuseDuringRuns(folders);
      await acceptKitChanges(real, request).finally(() => say.emitWithHomeChange({ event: 'runbooks.changed' }));
      return {};
    },
    'kit.open': (request) => openKit(real, request).finally(() => say.emit({ event: 'home.changed' })),
  } satisfies Partial<Handlers>;
}
