import type { ReactNode } from 'react';
import {
  type Prerequisite,
  PREREQUISITE_LABELS,
  type PrerequisiteResult,
} from '../../../../electron/contract/prerequisites.ts';
import { Flag, StatusWord } from '../../components/StatusLabels.tsx';
import { PREREQUISITE_LOOKS } from '../home/texts.ts';

interface RowProps {
  prerequisite: Prerequisite;
  result: PrerequisiteResult;
  warnings?: readonly string[];
  /** The buttons of the row. */
  children: ReactNode;
}

export function PrerequisiteRow({ prerequisite, result: { state, summary }, warnings = [], children }: RowProps) {
  return (
    <li className={`is-${state}`}>
      <h2>{PREREQUISITE_LABELS[prerequisite]}</h2>
      <StatusWord state={PREREQUISITE_LOOKS[state]} />
      <div>
        <p>{summary}</p>
        {warnings.map((warning) => (
          <Flag key={warning} tone="amber">
            {warning}
          </Flag>
        ))}
      </div>
      <div className="row">{children}</div>
    </li>
  );
}
