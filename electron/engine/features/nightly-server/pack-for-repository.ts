/** Packs the kit that is published. It has no program, people, scripts or backups, which only a drive carries. */
import { createPrivateFolder } from '../../base/files/durable-file.ts';
import type { Signer } from '../../base/signed-note/note.ts';
import type { DataFolder } from '../../data-folder/open/open-data-folder.ts';
import type { KitContents } from '../../runbooks/kit/kit-contents.ts';
import { KIT_PATHS, kitSystemPath } from '../../runbooks/kit/kit-layout.ts';
import type { SignedKit } from '../../runbooks/kit/kit-manifest.ts';
import { beginUpdate } from '../../runbooks/kit/kit-update.ts';
import { idsOf } from '../../runbooks/own-runbooks/survey.ts';
import { SnapshotStore } from '../../snapshots/store/store.ts';
import { CollectedSecrets, collectSecrets } from '../kit/collect-secrets.ts';
import { requireDecryptedKit } from '../kit/decrypt-kit.ts';
import { findKitKey } from '../kit/find-kit-key.ts';
import { KitDraft } from '../kit/kit-draft.ts';
import { listRunbookGaps } from '../kit/list-kit-gaps.ts';
import { addRegister } from '../kit/pack-register.ts';
import { addRunbookData, listSignedFiles, withoutSecretFiles, writeRunbooks } from '../kit/pack-runbooks.ts';
import { addSnapshots } from '../kit/pack-snapshots.ts';
import { collectRoutes } from '../kit/repository-access.ts';
import { sealSecrets } from '../kit/seal-secrets.ts';
import { selectRunbooks } from '../kit/select-runbooks.ts';
import type { PublishedResults } from '../status/published-results.ts';
import { lockedStoreError } from '../../audit-log/credentials/locked-store.ts';

interface Packing {
  to: string;
  number: number;
  signer: Signer;
  by: string;
  /** The first kit has none. It has the key register instead, with which the server is set up. */
  results: PublishedResults | null;
  signal: AbortSignal;
}

/** @returns `gaps` says what the kit lacks, as sentences. */
export async function packForRepository(
  folder: DataFolder,
  packing: Packing,
): Promise<{ kit: SignedKit; gaps: string[] }> {
  const { to, number, signer, by, results, signal } = packing;
  const { clock } = folder.options;
  const secrets = new CollectedSecrets();
  createPrivateFolder(to);
  try {
    await requireDecryptedKit(folder);
    const draft = new KitDraft(to);
    const selected = selectRunbooks(folder);
    await collectSecrets(folder, selected.groups, secrets);
    const routes = await collectRoutes(folder, secrets);
    const screened = selected.groups.map((group) => withoutSecretFiles(group, secrets));
    const groups = screened.flatMap(({ group, refusal }) => (refusal === null ? group : []));
    // The server tests these backups. A laptop has its own, and takes none from the server.
    if (results === null) addRunbookData(draft, groups);
    const bySystem = [
      ...Map.groupBy(
        groups.flatMap(({ entries }) => entries),
        ({ runbook }) => runbook.front.system,
      ),
    ];
    const wanted = bySystem.map(([system]) => ({ system, needsSnapshot: false }));
    const { snapshots, gaps: ofSnapshots } = await addSnapshots(
      draft,
      new SnapshotStore(folder.dataDir),
      wanted,
      signal,
    );
    // The server tests with every snapshot that it has, and a laptop keeps its own note.
    for (const { system } of wanted) draft.written.delete(`${kitSystemPath(system)}/fetched.json`);
    const { recipient, identity } = await sealSecrets(folder, draft, {
      by,
      hasBackups: true,
      plaintexts: secrets.plaintexts,
      snapshots,
    });
    if (identity === null) throw lockedStoreError('The snapshot key is not available.');
    if (results === null) addRegister(folder, draft, false);
    else draft.written.set(KIT_PATHS.results, JSON.stringify(results));
    if (secrets.knownHosts.size > 0) draft.written.set(KIT_PATHS.knownHosts, `${[...secrets.knownHosts].join('\n')}\n`);
    const contents: KitContents = {
      format: 1,
      recipient,
      opened_by: results === null ? (await findKitKey(folder.escrow.host, identity)).key : null,
      systems: bySystem.map(([system, entries]) => ({ system, runbooks: entries.flatMap(idsOf) })),
      secrets: secrets.secrets,
      storage: secrets.storage,
      backups: [],
      scripts: [],
      timings: { recoveries: [], step_ms: {} },
      missing: [],
      files: draft.paths,
      ...routes,
    };
    draft.written.set(KIT_PATHS.contents, JSON.stringify(contents));
    beginUpdate(to);
    await draft.copy({ clock, signal });
    // The repository is encrypted, and a laptop reviews every change to these files.
    await writeRunbooks(draft, groups, listSignedFiles);
    const kit = await draft.commit({ signer, number, now: clock.now(), clock, signal });
    const lacking = [
      ...listRunbookGaps({ leftOut: selected.leftOut, unsigned: [] }),
      ...[...ofSnapshots, ...secrets.gaps].filter(({ missing }) => missing !== undefined),
    ];
    const gaps = [...lacking.map(({ text }) => text), ...screened.flatMap(({ refusal }) => refusal ?? [])];
    return { kit, gaps };
  } finally {
    secrets.wipe();
  }
}
