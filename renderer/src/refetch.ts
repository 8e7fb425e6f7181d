/** Decides which queries are out of date after a change that the user did not make in this window. */
import type { EngineEvent, MethodName } from '../../electron/contract/methods.ts';

/**
 * Methods that are not refetched when the command line or a scheduled job changes data. They are slow, have side
 * effects, or populate a form that is being edited.
 */
const NO_AUTO_REFETCH: ReadonlySet<MethodName> = new Set<MethodName>([
  ...([
    'record.verify',
    'record.imported',
    'kit.look',
    'kit.label',
    'prove.recognise',
    'prove.dismiss',
    'task.dismiss',
    'prove.page',
  ] as const),
  ...(['report.html', 'escrow.card', 'escrow.report', 'escrow.samples', 'escrow.network', 'tabletop.paper'] as const),
  ...(['editor.open', 'editor.review'] as const),
  'normal.compare-git',
  ...(['runbook.look', 'runbook.identify', 'run.output', 'run.hot-wash', 'summary.html'] as const),
  ...([
    'run.test-places',
    'incident.check',
    'incident.timeline',
    'sheets.programs',
    'sheets.sample',
    'demo.open',
    'shop.open',
  ] as const),
]);

/** Methods whose result contains an age, or a state that depends on one, such as expired, overdue or RPO exceeded. */
const TIME_DEPENDENT: ReadonlySet<MethodName> = new Set<MethodName>([
  ...(['home.view', 'system.view', 'system.paper-alone', 'readiness.view'] as const),
  ...(['drill.calendar', 'finding.plan', 'escrow.view', 'kit.view', 'contacts.view', 'recovery-plan.view'] as const),
]);

export function needsRefetch(method: MethodName, { event }: EngineEvent): boolean {
  if (event === 'sites.changed') return method === 'site.list';
  if (event === 'clock.changed') return TIME_DEPENDENT.has(method);
  return event === 'folder.changed' && !NO_AUTO_REFETCH.has(method);
}
