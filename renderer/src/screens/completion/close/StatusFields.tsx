/** Asks for the status of each server's systems when an incident is closed. */
import type { ClosingAnswers, HealthCheckAnswer } from '../../../../../electron/contract/closing.ts';
import type { IncidentMember } from '../../../../../electron/contract/incident-view.ts';
import { RadioField } from '../../../components/Fields.tsx';
import { CLOSING } from './texts.ts';

type Statuses = ClosingAnswers['works'];
type Member = Pick<IncidentMember, 'system' | 'site'>;

interface StatusFieldsProps {
  members: readonly Member[];
  proposed: Statuses;
  value: Statuses;
  onChange(value: Statuses): void;
}

/** Systems with different results never share an answer, so one click cannot hide a failed recovery. */
export function StatusFields({ members, proposed, value, onChange }: StatusFieldsProps) {
  const systems = [...new Map(members.map((member) => [member.system, member])).values()];
  const groups = Map.groupBy(systems, ({ system, site }) => proposed[system] ?? `site ${site ?? system}`);
  const field = (group: readonly Member[]) => {
    const names = group.map(({ system }) => system);
    const [answer = '', ...others] = new Set(names.map((name) => value[name]));
    const answerAll = (said: HealthCheckAnswer): void =>
      onChange({ ...value, ...Object.fromEntries(names.map((name) => [name, said])) });
    return (
      <RadioField
        key={names.join()}
        inline
        legend={CLOSING.works(group)}
        options={CLOSING.answers}
        value={others.length === 0 ? answer : ''}
        onChange={answerAll}
      />
    );
  };
  return (
    <>
      {[...groups.values()].map(field)}
      {groups.size < systems.length && (
        <details className="folded">
          <summary>{CLOSING.eachSystem}</summary>
          <div className="stack">{systems.map((member) => field([member]))}</div>
        </details>
      )}
    </>
  );
}
