import { expect, it } from 'vitest';
import { isAskedNow } from '../../../../electron/contract/incident-view.ts';
import type { RunView } from '../../../../electron/contract/run.ts';
import type { IncidentRecord, PlanRecord } from '../../../../electron/engine/recovery/incident/read-incidents.ts';
import { viewIncident } from '../../../../electron/engine/recovery/incident/view-incident.ts';
import { runView, stepView } from '../../../support/run-view.ts';

const AT = '2026-03-01T02:00:00.000Z';

interface Planned extends Partial<PlanRecord> {
  after?: string[];
}

function runOf(id: string, state: 'waiting' | 'running' | 'failed', checklist: string[] = []): RunView {
  const asks = { kind: 'manual', confirm: 'Done.', checklist, evidence: null } as const;
  const cutover = stepView({ id: 'cutover', number: 1, state: 'waiting', waiting_for: 'confirmation', asks });
  return runView({
    id,
    state,
    mode: 'live',
    begun_at: AT,
    finished_at: null,
    restored_at: null,
    runbook: { ...runView().runbook, id },
    steps: state === 'waiting' ? [cutover] : [],
    rebuild: { site: 'server', server: null, snapshot: null, handover: null },
  });
}

/** Returns what the operator is asked. */
function listAsked(others: Record<string, Planned>, ...runs: RunView[]) {
  const systems = Object.entries<Planned>({ proxy: {}, ...others });
  const plan = { earlier_runs: 0, restore_point: null, site: 'app1', target: null, params: {}, assumed_up: [] };
  const known = { outage_at: AT, is_attack: false };
  const member = { formerly: [], target_s: null, expected_ms: null };
  const record: IncidentRecord = {
    id: 'incident',
    title: 'Outage',
    mode: 'live',
    outage_at: AT,
    declared_at: AT,
    opened: { by: 'Kim', at: AT },
    closed: null,
    markedUp: [],
    provisioning: [],
    fenced: new Map(),
    acceptedOldSites: new Map(),
    plans: new Map(
      systems.map(([runbook, own]) => [runbook, { ...plan, runbook, by: 'Kim', failure: null, known, ...own }]),
    ),
    members: systems.map(([id, { after = [] }]) => ({
      ...member,
      runbook: { id, sha256: '' },
      title: id,
      system: id,
      after,
    })),
  };
  const { members } = viewIncident(record, [runOf('proxy', 'waiting'), ...runs], Date.parse(AT));
  return members.flatMap(({ needs_operator: need }) => (need !== undefined && isAskedNow(need) ? [need.cutover] : []));
}

const BEHIND_PROXY = { blog: { after: ['proxy'], before_cutover_of: ['proxy'] } };
const WITHOUT_BLOG = [{ runs: ['proxy'], unfinished: ['blog'], is_due: true }];

it('asks once, when the last system of the server is ready', () => {
  expect(listAsked(BEHIND_PROXY)).toEqual([]);
  expect(listAsked(BEHIND_PROXY, runOf('blog', 'running'))).toEqual([]);
  expect(listAsked(BEHIND_PROXY, runOf('blog', 'waiting'))).toMatchObject([
    { runs: ['proxy', 'blog'], unfinished: [] },
  ]);
});

it('does not wait for a failed system, or for one that cannot start before the cutover', () => {
  expect(listAsked(BEHIND_PROXY, runOf('blog', 'failed'))).toEqual(WITHOUT_BLOG);
  expect(listAsked({ login: { site: 'app2', after: ['proxy'] }, blog: { after: ['login'] } })).toEqual(WITHOUT_BLOG);
});

it('asks separately for another server, and for a cutover with a checklist', () => {
  const ofTwoServers = listAsked({ blog: { site: 'app2' } }, runOf('blog', 'waiting'));
  expect(ofTwoServers).toMatchObject([{ runs: ['proxy'] }, { runs: ['blog'] }]);
  expect(listAsked(BEHIND_PROXY, runOf('blog', 'waiting', ['Tell the editors']))).toEqual([undefined]);
});
