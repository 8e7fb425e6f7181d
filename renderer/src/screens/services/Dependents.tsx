import type { Dependent } from '../../../../electron/contract/service-status.ts';
import { StatusIcon } from '../../components/StatusLabels.tsx';
import { DEPENDENT_KINDS, HAS_ALTERNATIVE, NO_ALTERNATIVE, ONLY_WARNING, SERVICES } from './texts.ts';

/** Lists the dependents of a service that is down: red if they have no fallback, amber if they do. */
export function Dependents({ dependents }: { dependents: readonly Dependent[] }) {
  return (
    <ul className="dependents">
      {dependents.map(({ kind, id, title, otherwise, vital }) => {
        const state = otherwise !== null ? HAS_ALTERNATIVE : vital ? NO_ALTERNATIVE : ONLY_WARNING;
        return (
          <li key={`${kind} ${id}`}>
            <StatusIcon state={state} />
            <div>
              <span className="s12 t3">{DEPENDENT_KINDS[kind]}</span>{' '}
              {kind === 'secret' ? <b className="med">{id}</b> : title}
              <div className="s12 t2">{otherwise === null ? `${state.word}.` : SERVICES.alternative(otherwise)}</div>
            </div>
          </li>
        );
      })}
    </ul>
  );
}
