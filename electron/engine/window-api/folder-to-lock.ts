/**
 * Decides which IPC calls need the data folder lock. The window only holds the lock during these calls and while a run
 * is active.
 */
import { isDemoId } from '../../contract/demo.ts';
import type { MethodName } from '../../contract/methods.ts';
import type { DataFolder } from '../data-folder/open/open-data-folder.ts';
import type { RealAndDemoFolders } from './real-and-demo-folders.ts';

/**
 * These methods are read-only, change only memory, write outside the data folder, or append entries that do not depend
 * on earlier ones.
 */
const WITHOUT_LOCK: ReadonlySet<MethodName> = new Set<MethodName>([
  ...(['home.view', 'drill.calendar', 'drill.export', 'task.list', 'task.cancel', 'task.dismiss'] as const),
  ...(['demo.open', 'demo.break', 'shop.open', 'shop.continue'] as const), // These lock the demo's folder themselves.
  ...(['runbook.list', 'runbook.get', 'runbook.lint', 'runbook.added', 'runbook.look'] as const),
  ...(['runbook.identify', 'runbook.templates'] as const),
  ...(['editor.open', 'editor.review'] as const),
  ...(['readiness.view', 'readiness.start'] as const),
  ...(['readiness.secret', 'readiness.secrets', 'readiness.forget'] as const),
  ...(['prove.is-runbook', 'prove.recognise', 'prove.start', 'prove.search'] as const),
  ...(['prove.activity', 'prove.dismiss', 'prove.list', 'prove.get', 'prove.page', 'prove.write'] as const),
  ...(['prove.accept', 'prove.starter', 'timer.view', 'timer.set', 'timer.remove'] as const),
  ...(['add.view', 'add.scan', 'add.edit', 'add.backups', 'add.confirm', 'add.close'] as const),
  ...(['add.select', 'add.edit-all', 'add.token', 'add.ignore', 'add.nightly', 'add.without-source'] as const),
  ...(['escrow.view', 'escrow.network', 'escrow.samples', 'escrow.ceremony.plan', 'escrow.ceremony.abort'] as const),
  ...(['escrow.card', 'escrow.write', 'escrow.report', 'escrow.system-backups'] as const),
  ...(['sheets.programs', 'sheets.sample', 'sheets.split', 'sheets.forget'] as const),
  ...(['kit.view', 'kit.look', 'kit.signer', 'outage.view', 'finding.plan'] as const),
  ...(['kit.fetch', 'kit.review'] as const), // A fetch locks to save.
  ...(['device.view', 'device.unlock', 'credentials.view', 'credentials.unlock', 'credentials.prompt'] as const),
  ...(['comms.contacts', 'comms.write', 'contacts.view', 'contacts.tree', 'people.list', 'people.roles'] as const),
  ...(['record.verify', 'record.checkpoint', 'record.export', 'record.match', 'record.imported'] as const),
  ...(['record.replications', 'record.replicate'] as const),
  ...(['report.status', 'report.verify', 'report.html', 'report.write'] as const),
  ...(['summary.html', 'summary.write', 'pack.export', 'pack.verify'] as const),
  ...(['run.prepare', 'run.list', 'run.view', 'run.output', 'run.hot-wash'] as const),
  ...(['incident.prepare', 'incident.check', 'incident.standbys'] as const),
  ...(['run.snapshots', 'incident.timeline', 'cluster.contexts', 'ssh.public-key', 'kit.label'] as const),
  ...(['recovery-plan.view', 'recovery-plan.build', 'recovery-plan.printed', 'recovery-plan.write'] as const),
  ...(['site.list', 'site.open', 'site.remove', 'site.preview', 'ssh.log-in'] as const),
  ...(['tabletop.stock', 'tabletop.paper'] as const),
  ...(['system.view', 'system.paper-alone', 'run.test-places', 'run.prove-copy', 'run.copies'] as const),
  ...(['system.refresh', 'run.prove-copy.stop'] as const),
  ...(['system.settings', 'system.removal', 'system.edit', 'system.edit-checks', 'system.edit-script'] as const), // An edit locks to save.
  ...(['scenario.list', 'scenario.company', 'scenario.prepare', 'scenario.save', 'scenario.remove'] as const),
  ...(['scenario.import', 'scenario.export', 'scenario.paper'] as const),
  ...(['incident.list', 'incident.view', 'incident.runs', 'incident.summary', 'incident.resolve-record'] as const),
  ...(['normal.view', 'normal.secrets', 'normal.verify', 'normal.back-up'] as const),
  ...(['images.view', 'images.start', 'images.stop'] as const),
]);

/**
 * Returns the folder to lock, or null if the call needs no lock. This is the folder of the call's run or runbook, or
 * the main data folder by default.
 */
export async function findFolderToLock(
  folders: RealAndDemoFolders,
  method: MethodName,
  params: object,
): Promise<DataFolder | null> {
  if (WITHOUT_LOCK.has(method)) return null;
  if ('run' in params && typeof params.run === 'string') return folders.findRun(params.run) ?? folders.real;
  return 'id' in params && typeof params.id === 'string' && isDemoId(params.id)
    ? folders.openForWrite(params.id)
    : folders.real;
}
