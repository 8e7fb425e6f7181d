/** The findings of a proposal, with the ways to decide each. */
import type { ProposedFinding, ServerProposal } from '../../../../electron/contract/add-server.ts';
import { hasLockedBackup } from '../../../../electron/contract/add-system.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { FindingList } from '../../components/FindingList.tsx';
import { FINDINGS } from '../../components/texts.ts';
import type { DataQuestion } from './form-props.ts';
import { DATA, DECISIONS, ROWS } from './texts.ts';

interface Props {
  title: string;
  findings: readonly ProposedFinding[];
  proposal: ServerProposal;
  onData(question: DataQuestion): void;
  onSelect(row: string): unknown;
  onShow(row: string): unknown;
  ignore(item: string, reason: string | null): Promise<void>;
}
type Remedy = [label: string, run: () => void];

export function DecisionsCard({
  title,
  findings,
  proposal: { rows, backups },
  onData,
  onSelect,
  onShow,
  ignore,
}: Props) {
  const offerRow = (id: string | null): Remedy[] => {
    const row = rows.find((one) => one.id === id && one.state === 'unselected');
    return row === undefined ? [] : [[DECISIONS.select(row.name), () => onSelect(row.id)]];
  };
  const offerExclusion = (row: string, item: string | undefined): Remedy[] =>
    item === undefined ? [] : [[DATA.exclude, () => onData({ row, item, action: 'exclude' })]];
  const remediesOf = ({ decision, prerequisite }: ProposedFinding): Remedy[] => {
    if (decision === undefined) return [];
    switch (decision.kind) {
      case 'data':
        return [
          [DATA.select, () => onData({ ...decision, action: 'select' })],
          ...(hasLockedBackup({ backups }) ? [] : offerExclusion(decision.row, decision.item)),
        ];
      case 'need':
        return [...offerRow(decision.provider), ...offerExclusion(decision.row, decision.exclusion)];
      case 'not-protected':
        return offerRow(decision.row);
      case 'problem':
        if (prerequisite === 'tls') return [[ROWS.details, () => onShow(decision.row)]];
        return offerExclusion(decision.row, decision.exclusion);
    }
  };
  const renderRemedies = (finding: ProposedFinding) =>
    remediesOf(finding).map(([label, run]) => (
      <Button key={label} label={FINDINGS.buttonFor(label, finding.subject)} onPress={run}>
        {label}
      </Button>
    ));
  if (findings.length === 0) return null;
  return (
    <Card title={title}>
      <FindingList
        findings={findings}
        actionOf={renderRemedies}
        decide={({ ids, reason }) => Promise.all(ids.map((id) => ignore(id, reason)))}
      />
    </Card>
  );
}
