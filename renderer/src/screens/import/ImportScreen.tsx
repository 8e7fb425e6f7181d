/** Imports a team's own plan: the document on the left, and what each part becomes on the right. */
import { useMemo, useState } from 'react';
import {
  describeFacts,
  type ImportChoices,
  type ImportedDocument,
  type ImportProposal,
  NO_CHOICES,
} from '../../../../electron/contract/plan-import.ts';
import { Breadcrumbs } from '../../app/Breadcrumbs.tsx';
import { useNavigation } from '../../app/navigation.ts';
import { Page, PageHead } from '../../app/Page.tsx';
import type { ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { TextArea } from '../../components/Fields.tsx';
import { firstMissing } from '../../components/FormDialog.tsx';
import { NameField, useYourName } from '../../components/NameField.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { FORM } from '../../components/texts.ts';
import { useCall } from '../../engine-context.ts';
import { useDebouncedQuery } from '../editor/use-debounced-query.ts';
import { FactsDialog } from './FactsDialog.tsx';
import { ImportRows } from './ImportRows.tsx';
import { IMPORT, PASTE } from './texts.ts';
import '../add-system/add-system.css';
import '../system/system.css';
import './import.css';

interface ProposalProps {
  proposal: ImportProposal;
  /** The index of the runbook on the screen. */
  shown: number | null;
}

function ScenarioTabs({
  proposal: { runbooks, rows },
  shown,
  onShow,
}: ProposalProps & { onShow(index: number | null): void }) {
  const tabs = [
    ...runbooks.map(({ title, steps }, index) => ({ index, label: IMPORT.tab(title, steps) })),
    ...(rows.some(({ scenario }) => scenario === null) ? [{ index: null, label: IMPORT.shared }] : []),
  ];
  return (
    <nav className="entry-tabs import-tabs" aria-label={IMPORT.tabs}>
      {tabs.map(({ index, label }) => {
        const open = rows.filter(({ scenario, question }) => scenario === index && question !== null).length;
        return (
          <button
            key={index}
            type="button"
            aria-current={index === shown ? 'page' : undefined}
            onClick={() => onShow(index)}
          >
            {label} {open > 0 && <span className="tx c-amber">{IMPORT.openIn(open)}</span>}
          </button>
        );
      })}
    </nav>
  );
}

interface FootProps extends ProposalProps {
  request: { document: ImportedDocument; choices: ImportChoices };
  isCurrent: boolean;
}

function Foot({ proposal, shown, request, isCurrent }: FootProps) {
  const { go, start } = useNavigation();
  const [by, setBy] = useYourName();
  const params = { ...request, digest: proposal.digest, by };
  const chosen = ({ runbooks }: { runbooks: string[] }): string => runbooks[shown ?? 0] ?? '';
  const save = useCall('import.save', params, (saved) =>
    go({ screen: 'system', runbook: chosen(saved), tab: 'runbooks' }),
  );
  const rehearse = useCall('import.save', params, (saved) => start({ runbook: chosen(saved), mode: 'rehearsal' }));
  const missing = proposal.problem ?? firstMissing([by, FORM.needName], [isCurrent, IMPORT.updating]);
  const busy = save.busy || rehearse.busy;
  return (
    <div className="add-foot">
      <ErrorMessage error={save.error ?? rehearse.error} />
      <div className="row import-foot">
        <div className="grow">
          <p>
            <b className="semi">{IMPORT.kept(proposal.lines)}</b>
            {IMPORT.keptHow}
          </p>
          <p className="s13 t2">{IMPORT.nothingRan(proposal.runbooks[shown ?? 0]?.rehearsed ?? 0)}</p>
        </div>
        <NameField value={by} onChange={setBy} required />
        <Button tall look="quiet" to={{ screen: 'home' }}>
          {IMPORT.cancel}
        </Button>
        <Button tall disabled={busy || missing !== undefined} onPress={save.run}>
          {IMPORT.save}
        </Button>
        <PrimaryButton
          id="save import"
          label={IMPORT.saveAndRehearse}
          missing={missing}
          busy={busy}
          onPress={rehearse.run}
        />
      </div>
    </div>
  );
}

function Proposal({ document, home }: { document: ImportedDocument; home: ScreenProps<'import'>['home'] }) {
  const [choices, setChoices] = useState(NO_CHOICES);
  const [tab, setTab] = useState<number | null>(0);
  const [isEditing, setEditing] = useState(false);
  const request = useMemo(() => ({ document, choices }), [document, choices]);
  const { result: proposal, error, isCurrent } = useDebouncedQuery('import.propose', request);
  if (proposal === null)
    return (
      <>
        <PageHead title={PASTE.title} detail={error === null ? IMPORT.reading : undefined} />
        <ErrorMessage error={error} />
      </>
    );
  const hasScenarios = proposal.rows.some(({ scenario }) => scenario !== null);
  const shown = hasScenarios && tab !== null ? Math.min(tab, proposal.runbooks.length - 1) : null;
  return (
    <>
      <PageHead
        title={IMPORT.headline(proposal)}
        detail={[proposal.facts.title, ...describeFacts(proposal)].join(' · ')}
      >
        <Button onPress={() => setEditing(true)}>{IMPORT.edit}</Button>
      </PageHead>
      <ErrorMessage error={error} />
      {proposal.notes.length > 0 && <Notice tone="amber">{proposal.notes.join(' ')}</Notice>}
      {hasScenarios && <ScenarioTabs proposal={proposal} shown={shown} onShow={setTab} />}
      <ImportRows
        rows={proposal.rows.filter(({ scenario }) => scenario === shown)}
        choices={choices}
        onChange={setChoices}
      />
      <Foot proposal={proposal} shown={shown} request={request} isCurrent={isCurrent} />
      {isEditing && (
        <FactsDialog
          facts={proposal.facts}
          systems={home?.systems ?? []}
          onApply={(changed) => setChoices({ ...choices, facts: { ...choices.facts, ...changed } })}
          onClose={() => setEditing(false)}
        />
      )}
    </>
  );
}

function PasteForm({ onText }: { onText(text: string): void }) {
  const [text, setText] = useState('');
  return (
    <>
      <PageHead title={PASTE.title} detail={PASTE.detail} />
      <div className="stack">
        <TextArea label={PASTE.label} rows={20} mono autoFocus value={text} onChange={setText} />
        <div className="row">
          <PrimaryButton
            id="propose"
            label={PASTE.next}
            missing={firstMissing([text, PASTE.missing])}
            onPress={() => onText(text)}
          />
        </div>
      </div>
    </>
  );
}

export function ImportScreen({ route: { path }, home }: ScreenProps<'import'>) {
  const [document, setDocument] = useState<ImportedDocument | null>(path === undefined ? null : { path });
  return (
    <Page className="add-system import">
      <Breadcrumbs current={IMPORT.crumb} />
      {document === null ? (
        <PasteForm onText={(text) => setDocument({ text })} />
      ) : (
        <Proposal document={document} home={home} />
      )}
    </Page>
  );
}
