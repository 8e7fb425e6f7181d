/** IPC handlers for testing a backup, and for bisecting and printing the results. */
import type { LongTasks } from './long-tasks.ts';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { isVerified } from '../../contract/nightly.ts';
import type { RestoreTestView } from '../../contract/restore-test-methods.ts';
import { namesInFolder } from '../base/files/file-access.ts';
import { isRehearsalUnisolated } from '../features/system-plan/rehearse-saved.ts';
import { offerParts } from '../features/system-plan/offer-parts.ts';
import { listOwnSystems } from '../features/system-plan/own-systems.ts';
import { proposeChecks } from '../features/system-plan/propose-checks.ts';
import { normalizeWords } from '../features/nightly/auditor-pick.ts';
import { signPaper } from '../reports/signed-pages/paper.ts';
import { restoreTestPaper } from '../reports/signed-pages/restore-test-page.ts';
import { writeReport } from '../reports/run-report/write-report.ts';
import { RUNBOOK_SUFFIX } from '../runbooks/format/library.ts';
import { savePlan } from '../features/system-plan/save-plan.ts';
import { planTemplate } from '../features/system-plan/templates/plan-template.ts';
import { readTemplate, templateFor, takesBackup } from '../features/system-plan/templates/templates.ts';
import { BackupOpener } from './backup-opener.ts';
import { RestoreTestWorker } from './restore-test-queue.ts';
import type { EventPublisher, Handlers } from './serve-page.ts';
import { findSinceWhen, testBackup, requireTable } from '../features/test-and-restore/test-backup.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import { accountName } from '../base/platform/account-name.ts';
import { proposeNightly } from '../features/add-system/nightly-offer.ts';

function isRunbook(path: string): boolean {
  if (/\.(?:md|markdown|html?|sh|ya?ml|docx?|txt|pdf)$/iu.test(path)) return true;
  return [path, join(path, 'runbooks')].flatMap(namesInFolder).some((name) => name.endsWith(RUNBOOK_SUFFIX));
}

export function restoreTestHandlers(folder: DataFolder, publisher: EventPublisher, tasks: LongTasks) {
  const { clock } = folder.options;
  const { proofs, library } = folder;
  const opener = new BackupOpener(proofs, folder.credentials);
  const worker = new RestoreTestWorker(opener, tasks, publisher);
  const searches = new Map<string, RestoreTestView['search']>();
  const pickedRows = new Map<string, RestoreTestView['picked_rows']>();
  const handlers = {
    'prove.is-runbook': ({ path }) => isRunbook(path),
    'prove.recognise': async ({ source, passphrase }) => ({
      backup: await opener.recognise(source, passphrase),
      by: accountName(),
    }),
    'prove.start': ({ source, name, by, copy, words: typed, full_size: fullSize }) => {
      const words = typed && normalizeWords(typed);
      worker.start({ task: 'restore', name, source, proof: null }, async (task) => {
        const { proof, rows } = await testBackup(folder, { ...task, by, copy, words, fullSize });
        pickedRows.set(proof.id, rows);
        return proof.id;
      });
      return {};
    },
    'prove.search': ({ id, table }) => {
      const proof = proofs.get(id);
      const { name, source, pattern } = proof.backup;
      worker.start({ task: 'search', proof: id, name, source: { ...source, at: pattern } }, async (task) => {
        let restores = 0;
        const onChecked = (): void => task.onStage(`Test restore point ${(restores += 1)}`);
        onChecked();
        const emptied = table === null ? undefined : requireTable(proof, table);
        searches.set(id, { ...(await findSinceWhen(folder, { ...task, by: proof.by, onChecked }, emptied)), table });
        return id;
      });
      return {};
    },
    'prove.activity': () => ({ activity: worker.activity }),
    'prove.dismiss': () => {
      worker.dismiss();
      return {};
    },
    'prove.list': () => ({
      proofs: proofs
        .list()
        .map(({ id, copy, ended_at, outcome, level, summary }) => ({ id, copy, ended_at, outcome, level, summary }))
        .reverse(),
    }),
    'prove.get': ({ id }) => {
      const proof = proofs.get(id);
      const runbook = library.runbooks().some(({ front }) => front.id === proof.runbook) ? proof.runbook : null;
      return {
        proof,
        runbook,
        proposed: isVerified(proof.outcome) ? proposeChecks(proof) : [],
        parts: offerParts(proof),
        is_unisolated: isRehearsalUnisolated(folder, [proof]),
        systems: runbook === null ? listOwnSystems(folder) : [],
        folder: join(homedir(), 'runbooks'),
        nightly: proposeNightly(folder),
        search: searches.get(id) ?? null,
        picked_rows: pickedRows.get(id) ?? [],
        accepted_by: proof.comparison?.id == null ? null : proofs.acceptedBy(proof.comparison.id),
        starter: templateFor(proof),
      };
    },
    'prove.accept': ({ id, by }) => {
      proofs.accept(id, by);
      publisher.emit({ event: 'home.changed' });
      return {};
    },
    'prove.page': ({ id }) => {
      const proof = proofs.get(id);
      return { copy: proof.copy.name, html: signPaper(folder.journal, restoreTestPaper(folder, proof)) };
    },
    'prove.write': ({ id, path }) => {
      writeReport(path, signPaper(folder.journal, restoreTestPaper(folder, proofs.get(id))));
      return { path };
    },
    'prove.starter': ({ id, name, into }) => {
      const { by, backup } = id === undefined ? { by: accountName(), backup: null } : proofs.get(id);
      const starter = readTemplate(name);
      const backups = backup !== null && takesBackup(starter, backup) ? backup.pattern : null;
      // A runbook saved from the same restore test may already use the template's default id and file name.
      const ownId = `${starter.name}-recovery`;
      const path = join(into, `${ownId}${RUNBOOK_SUFFIX}`);
      savePlan(planTemplate(starter, { path, id: ownId, author: { owner: by, now: new Date(clock.now()) }, backups }));
      return { path };
    },
  } satisfies Partial<Handlers>;
  const forget = (): void => {
    opener.forget();
    pickedRows.clear();
  };
  return { handlers, opener, forget };
}
