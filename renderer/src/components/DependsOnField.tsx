import { useId } from 'react';
import { DEPENDS_ON } from '../../../electron/contract/recovery-order.ts';
import { systemName } from '../wording.ts';
import { CheckField, memberOf } from './Fields.tsx';

interface Props {
  /** The ids of the systems to choose from. Without any, nothing is shown. */
  options: readonly string[];
  value: readonly string[];
  onChange(value: string[]): void;
}

export function DependsOnField({ options, value, onChange }: Props) {
  const id = useId();
  if (options.length === 0) return null;
  return (
    <div className="field" role="group" aria-labelledby={id} aria-describedby={`${id}-hint`}>
      <span className="label" id={id}>
        {DEPENDS_ON.label}
      </span>
      <div className="row wrap">
        {[...new Set(options)].sort().map((system) => (
          <CheckField key={system} label={systemName(system)} {...memberOf(value, system, onChange)} />
        ))}
      </div>
      <span className="s12 t3" id={`${id}-hint`}>
        {DEPENDS_ON.hint}
      </span>
    </div>
  );
}
