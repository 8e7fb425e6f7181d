import { expect, it } from 'vitest';
import type { AddedServer, Decision, ProposedRow, ServerProposal } from '../../../electron/contract/add-server.ts';
import type { AddView } from '../../../electron/contract/add-system-methods.ts';
import { HomeView } from '../../../electron/contract/home.ts';
import { AddedPage } from '../../../renderer/src/screens/add-system/AddedPage.tsx';
import { ProposalForm } from '../../../renderer/src/screens/add-system/ProposalForm.tsx';
import {
  ADD_SYSTEM,
  ADDED,
  DATA,
  DECISIONS,
  NIGHTLY,
  SETTINGS,
} from '../../../renderer/src/screens/add-system/texts.ts';
import { sampleProposal } from '../../support/sample-proposal.ts';
import { markupOf, textOf } from '../../support/static-screen.tsx';
import { answersOf } from '../harness/scenes.ts';
import { expectView, oneOfEachCode } from '../../support/findings.ts';

const VIEW: AddView = {
  request: null,
  by: 'Kim',
  is_working: false,
  error: null,
  host_key: null,
  candidates: [],
  proposal: null,
  doubted_row: null,
  test: null,
  wants_nightly: null,
  added: null,
  is_signed: false,
};

function rowOf(name: string, proposal = sampleProposal()): ProposedRow {
  const details = { proposal, settings: { ...proposal.settings, name } };
  return {
    id: name,
    name,
    state: 'selected',
    runs_as: '',
    address: '',
    depends_on: [],
    data: { state: 'ok', text: '' },
    details,
  };
}

function form(changed: Partial<ServerProposal>, view = VIEW) {
  const proposal: ServerProposal = {
    server: 'app1',
    findings: [],
    rows: [rowOf('Shop'), rowOf('Wiki')],
    os_items: 0,
    backups: [],
    known_backups: [],
    needs_backups: false,
    next_servers: [],
    nightly: { at: '03:30', is_scheduled: false },
    copy_bytes: 1e9,
    free_bytes: 1e11,
    ...changed,
  };
  return <ProposalForm view={view} proposal={proposal} onStarted={() => {}} />;
}

const findingsWith = (decision: Decision) =>
  oneOfEachCode('shop').map((one) => (one.code === 'unmet-need' ? { ...one, decision } : one));

it('shows every finding', () => {
  const findings = findingsWith({ kind: 'problem', row: 'Shop' });
  expectView('proposal', findings, textOf(form({ findings })));
});

it('asks for the backups before it offers to add', () => {
  expect(textOf(form({ needs_backups: true }))).toContain(DATA.find);
  expect(textOf(form({ needs_backups: true }))).not.toContain(ADD_SYSTEM.add);
  expect(textOf(form({}))).toContain(ADD_SYSTEM.add);
});

it('opens the details of a single system, and offers the row that it needs', () => {
  const shown = textOf(
    form({
      rows: [rowOf('Shop'), { ...rowOf('Proxy'), state: 'unselected', details: null }],
      findings: findingsWith({ kind: 'need', row: 'Shop', provider: 'Proxy' }),
    }),
  );
  expect(shown).toContain(SETTINGS.title);
  expect(shown).toContain(DECISIONS.select('Proxy'));
  expect(textOf(form({}))).not.toContain(SETTINGS.title);
});

it('names the system whose hidden settings are invalid', () => {
  const invalid = sampleProposal();
  invalid.settings.rto = 'soon';
  expect(textOf(form({ rows: [rowOf('Shop'), rowOf('Wiki', invalid)] }))).toContain('Wiki: RTO');
});

it('ticks the nightly test only for new systems, and keeps a refusal', () => {
  const ticked = `checked=""/>${NIGHTLY.offer('03:30')}`;
  expect(markupOf(form({}))).toContain(ticked);
  expect(markupOf(form({}, { ...VIEW, wants_nightly: false }))).not.toContain(ticked);
  expect(markupOf(form({ rows: [rowOf('Shop', { ...sampleProposal(), change: 'extend' })] }))).not.toContain(ticked);
});

it('counts a system that was not added, and reports a schedule that failed', () => {
  const { systems } = HomeView.parse(answersOf('home').get('home.view'));
  const ready = systems.slice(0, 1).map((row) => ({ ...row, verdict: 'ready' as const }));
  const added: AddedServer = {
    systems: ready.map(({ system }) => ({
      system,
      runbook: '',
      snapshot: '',
      files: [],
      sign_paths: [],
      unsaved_credentials: [],
      rehearsal: null,
    })),
    failed: [{ name: 'Wiki', problem: 'The disk is full.' }],
    linked: [],
    next_servers: [{ host: 'db1', from: 'ssh://root@db1', needed_by: ['Shop'] }],
    nightly: { at: '03:30', is_scheduled: false, problems: ['No scheduler was found.'] },
  };
  const shown = textOf(<AddedPage view={VIEW} added={added} systems={ready} />);
  for (const text of [ADDED.ready(1, 2), ADDED.failed('Wiki'), ADDED.addServer('db1'), 'No scheduler was found.'])
    expect(shown).toContain(text);
});

it('offers to exclude a gap only if it has a key', () => {
  const decision = { kind: 'problem', row: 'Shop' } as const;
  expect(textOf(form({ findings: findingsWith({ ...decision, exclusion: 'network:lan' }) }))).toContain(DATA.exclude);
  expect(textOf(form({ findings: findingsWith(decision) }))).not.toContain(DATA.exclude);
});
