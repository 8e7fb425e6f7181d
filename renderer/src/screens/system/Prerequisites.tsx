/** The five prerequisites of a system. Each expands to its checks, and a last row has the checks of none. */
import { ChevronDown, ChevronRight } from 'lucide-react';
import { useState } from 'react';
import { type Prerequisite, PREREQUISITE_LABELS } from '../../../../electron/contract/prerequisites.ts';
import type { CheckResult } from '../../../../electron/contract/readiness.ts';
import type { SystemView } from '../../../../electron/contract/system-view.ts';
import { Button } from '../../components/Buttons.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { PREREQUISITE_LOOKS } from '../home/texts.ts';
import {
  CheckList,
  type ChecksProps,
  type Group,
  groupOf,
  GROUPS,
  orderChecks,
  pickCheck,
  useCheckShortcuts,
} from '../readiness/Checks.tsx';
import { summariseChecks } from '../readiness/texts.ts';
import type { SnapshotPart } from './SnapshotDialog.tsx';
import { PREREQUISITES } from './texts.ts';
import { STORAGE } from './storage/texts.ts';

interface Props {
  view: SystemView;
  checks: ChecksProps;
  onCheck(prerequisite: Prerequisite): unknown;
  onShow(part: SnapshotPart): void;
}

const LABELS = { ...PREREQUISITE_LABELS, other: PREREQUISITES.other };
const PARTS = { backups: null, keys: null, tls: 'certificates', images: 'images', config: 'files' } as const;

/** The storage table of a server already lists its packages. */
const partOf = ({ storage }: SystemView, prerequisite: Prerequisite) =>
  storage !== undefined && prerequisite === 'images' ? null : PARTS[prerequisite];

function withoutRepeated({ row, storage }: SystemView, summary: string): string {
  const repeated = row.findings.filter(({ id }) => storage?.findings.includes(id) === true);
  return repeated.reduce((rest, { text }) => rest.replace(text, STORAGE.uncovered), summary);
}

/** A row offers the stored files once they have been checked, and the check otherwise. */
function Status({ prerequisite, view, checks, onCheck, onShow }: Props & { prerequisite: Prerequisite }) {
  const { state, summary } = view.row.prerequisites[prerequisite];
  const part = view.snapshot === null || state === 'not-checked' ? null : partOf(view, prerequisite);
  const check = PREREQUISITES.check[prerequisite];
  const isAbsent = part === 'certificates' && state === 'not-needed' && view.snapshot?.certificates.length === 0;
  return (
    <>
      <StatusWord state={PREREQUISITE_LOOKS[state]} />
      <p>{withoutRepeated(view, summary)}</p>
      {part !== null && !isAbsent && <Button onPress={() => onShow(part)}>{PREREQUISITES.show[part]}</Button>}
      {part === null && view.checks.some((one) => one.prerequisite === prerequisite) && (
        <Button
          label={`${check} (${LABELS[prerequisite]})`}
          disabled={checks.readiness.running.size > 0}
          onPress={() => onCheck(prerequisite)}
        >
          {check}
        </Button>
      )}
    </>
  );
}

/** The state of a prerequisite covers all runbooks of the system, but only one runbook's checks are listed. */
function OtherRunbooks({ group, view, checks }: Props & { group: Group }) {
  const listed = new Set(checks.readiness.report?.checks.map(({ id }) => id));
  const unlisted = view.checks.filter(({ id, prerequisite }) => prerequisite === group && !listed.has(id));
  return checks.runbooks
    .filter(({ id }) => unlisted.some(({ runbook }) => runbook === id))
    .map(({ id, title }) => (
      <Button key={id} look="quiet" onPress={() => checks.onRunbook(id)}>
        {PREREQUISITES.alsoIn(title)}
      </Button>
    ));
}

export function Prerequisites(props: Props) {
  const { view, checks } = props;
  const all = orderChecks(checks.readiness.report);
  const checksOf = (group: Group | undefined): CheckResult[] => all.filter((check) => groupOf(check) === group);
  const [chosen, setChosen] = useState<{ group?: Group; id?: string } | null>(null);
  const others = checksOf('other');
  // The last row has no state of its own, so it opens by itself if one of its checks has failed.
  const failed = others.find(({ outcome }) => outcome === 'fail');
  const open = chosen === null ? failed && groupOf(failed) : chosen.group;
  const select = (check: CheckResult): void => setChosen({ group: groupOf(check), id: check.id });
  const selected = pickCheck(checksOf(open), chosen?.id);
  useCheckShortcuts(all, selected, select);
  return (
    <ul className="card prerequisites" aria-label={PREREQUISITES.label}>
      {GROUPS.filter((group) => group !== 'other' || others.length > 0).map((group) => {
        const Chevron = group === open ? ChevronDown : ChevronRight;
        return (
          <li key={group} className={`is-${group === 'other' ? group : view.row.prerequisites[group].state}`}>
            <h2>
              <button
                type="button"
                aria-expanded={group === open}
                onClick={() => setChosen(group === open ? {} : { group })}
              >
                <Chevron size={14} aria-hidden="true" />
                {LABELS[group]}
              </button>
            </h2>
            {group === 'other' ? (
              <p>{summariseChecks({ checks: others })}</p>
            ) : (
              <Status prerequisite={group} {...props} />
            )}
            {group === open && (
              <div className="prerequisite-checks">
                {selected === undefined ? (
                  <p className="t2">{PREREQUISITES.noChecks}</p>
                ) : (
                  <CheckList {...checks} checks={checksOf(group)} selected={selected} onSelect={select} />
                )}
                <OtherRunbooks group={group} {...props} />
              </div>
            )}
          </li>
        );
      })}
    </ul>
  );
}
