/** Shows the check of a rebuild's server: four facts, and every problem with its fix. */
import { useState } from 'react';
import type { HostKey } from '../../../../../electron/contract/host-key.ts';
import type { RebuildCheck, RebuildFinding } from '../../../../../electron/contract/rebuild.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { CheckField } from '../../../components/Fields.tsx';
import { Glyph } from '../../../components/Glyph.tsx';
import { type Query, useCall } from '../../../engine-context.ts';
import { HostKeyFacts } from '../../run/questions/HostKeyQuestion.tsx';
import { HOST_KEY } from '../../run/questions/texts.ts';
import { OUTCOME_TONES } from '../PlaceTests.tsx';
import { PLACES } from '../texts.ts';
import { PREFLIGHT } from './texts.ts';

const WORST_FIRST = ['fail', 'unknown', 'warn', 'pass'] as const;

const worstFirst = (findings: readonly RebuildFinding[]): RebuildFinding[] =>
  findings.toSorted((a, b) => WORST_FIRST.indexOf(a.outcome) - WORST_FIRST.indexOf(b.outcome));

function Fact({ title, findings }: { title: string; findings: readonly RebuildFinding[] }) {
  const outcome = worstFirst(findings)[0]?.outcome ?? 'unknown';
  const brief = outcome === 'pass' ? findings.flatMap((one) => one.brief ?? []).join('; ') : '';
  return (
    <div>
      <dt className="label">{title}</dt>
      <dd>
        <Glyph tone={OUTCOME_TONES[outcome]} />
        {brief || PREFLIGHT.outcomes[outcome]}
      </dd>
    </div>
  );
}

export function PreflightResult({ check, onAgain }: { check: RebuildCheck; onAgain(): void }) {
  const { findings, host_key: key } = check;
  const isReached = findings.some(({ about, outcome }) => about === 'login' && outcome === 'pass');
  // A replaced address changes the config, so it is listed although it is no problem.
  const listed = worstFirst(findings).filter(({ about, outcome }) =>
    about === 'login' && key !== undefined ? false : outcome !== 'pass' || about === 'address',
  );
  const passed = findings.filter(({ outcome }) => outcome === 'pass').length;
  return (
    <>
      <div className="row">
        <span className="grow t2">{isReached ? PREFLIGHT.count(passed, findings.length) : PREFLIGHT.unreached}</span>
        <Button look="quiet" onPress={onAgain}>
          {PLACES.again}
        </Button>
      </div>
      {isReached && (
        <dl className="server-facts">
          {Object.entries(PREFLIGHT.columns).map(([about, title]) => (
            <Fact key={about} title={title} findings={findings.filter((one) => one.about === about)} />
          ))}
        </dl>
      )}
      {listed.length > 0 && (
        <ul className="server-findings" aria-label={PREFLIGHT.findings}>
          {listed.map(({ outcome, text, fix }, index) => (
            <li key={index}>
              <Glyph tone={OUTCOME_TONES[outcome]} />
              <span>
                <span className="sr">{PLACES.outcomes[outcome]}</span>
                {text} <span className="t2">{fix}</span>
              </span>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

function AcceptHostKey({ hostKey: key, by, onAccepted }: { hostKey: HostKey; by: string; onAccepted(): void }) {
  const [isCompared, setCompared] = useState(false);
  const accept = useCall('run.accept-host-key', { key, by }, onAccepted);
  return (
    <div className="host-key stack">
      <HostKeyFacts hostKey={key} />
      <div className="row wrap">
        <CheckField label={HOST_KEY.compared} value={isCompared} onChange={setCompared} />
        <Button disabled={!isCompared || by === '' || accept.busy} onPress={accept.run}>
          {PREFLIGHT.acceptKey}
        </Button>
        {by === '' && <span className="s13 t2">{PREFLIGHT.needName}</span>}
      </div>
      <ErrorMessage error={accept.error} />
    </div>
  );
}

interface PreflightProps {
  /** Null until an address has been entered. */
  query: Query<RebuildCheck> | null;
  by: string;
  onKeyAccepted(): void;
}

export function Preflight({ query, by, onKeyAccepted }: PreflightProps) {
  if (query === null) return <p className="s13 t2">{PREFLIGHT.waiting}</p>;
  const { result, error, reload } = query;
  if (error !== null) return <ErrorMessage error={error} />;
  const accepted = (): void => {
    reload();
    onKeyAccepted();
  };
  return (
    <div className="preflight" role="status">
      {result === null ? (
        <p className="t2">{PREFLIGHT.checking}</p>
      ) : (
        <PreflightResult check={result} onAgain={reload} />
      )}
      {result?.host_key !== undefined && (
        <AcceptHostKey key={result.host_key.fingerprint} hostKey={result.host_key} by={by} onAccepted={accepted} />
      )}
    </div>
  );
}
