/** Shows the check of a rebuild's server or cluster: four facts, and every problem with its fix. */
import { useEffect, useRef, useState } from 'react';
import type { HostKey } from '../../../../../electron/contract/host-key.ts';
import type { RebuildCheck, RebuildFinding, Site } from '../../../../../electron/contract/rebuild.ts';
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

function CheckStatus({ text, onAgain }: { text: string; onAgain(): void }) {
  return (
    <div className="row">
      <span className="grow t2">{text}</span>
      <Button look="quiet" onPress={onAgain}>
        {PLACES.again}
      </Button>
    </div>
  );
}

interface PreflightResultProps {
  site: Site;
  check: RebuildCheck;
  /** The check is being repeated. */
  isOutdated?: boolean;
  onAgain(): void;
}

export function PreflightResult({ site, check, isOutdated = false, onAgain }: PreflightResultProps) {
  const { findings, host_key: key } = check;
  const isReached = findings.some(({ about, outcome }) => about === 'login' && outcome === 'pass');
  // A replaced address changes the config, so it is listed although it is no problem.
  const listed = worstFirst(findings).filter(({ about, outcome }) =>
    about === 'login' && key !== undefined ? false : outcome !== 'pass' || about === 'address',
  );
  const passed = findings.filter(({ outcome }) => outcome === 'pass').length;
  const summary = isReached ? PREFLIGHT.count(passed, findings.length) : PREFLIGHT.unreached(site);
  return (
    <>
      <CheckStatus text={isOutdated ? PREFLIGHT.checking(site) : summary} onAgain={onAgain} />
      {isReached && (
        <dl className="server-facts">
          {Object.entries(PREFLIGHT.columns[site]).map(([about, title]) => (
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
                {text} <span className="block t2">{fix}</span>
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
  site: Site;
  /** Null until an address has been entered. */
  query: Query<RebuildCheck> | null;
  by: string;
  onKeyAccepted(): void;
}

export function Preflight({ site, query, by, onKeyAccepted }: PreflightProps) {
  const { result = null, error = null } = query ?? {};
  const answer = error ?? result;
  const [outdated, setOutdated] = useState<typeof answer>(null);
  const place = useRef<HTMLDivElement>(null);
  // The answer arrives below the address field, which is often behind the start button.
  useEffect(() => {
    const focus = place.current?.closest('section')?.compareDocumentPosition(document.activeElement ?? document.body);
    const isWorkingAbove = focus === Node.DOCUMENT_POSITION_PRECEDING;
    if (answer !== null && !isWorkingAbove) place.current?.scrollIntoView({ block: 'nearest' });
  }, [answer]);
  if (query === null) return <p className="s13 t2">{PREFLIGHT.waiting[site]}</p>;
  const isOutdated = answer === outdated;
  const again = (): void => {
    setOutdated(answer);
    query.reload();
  };
  const accepted = (): void => {
    again();
    onKeyAccepted();
  };
  const key = error === null && !isOutdated ? result?.host_key : undefined;
  return (
    <div ref={place} className="preflight" role="status">
      {error !== null ? (
        <CheckStatus text={isOutdated ? PREFLIGHT.checking(site) : PREFLIGHT.unreached(site)} onAgain={again} />
      ) : result === null ? (
        <p className="t2">{PREFLIGHT.checking(site)}</p>
      ) : (
        <PreflightResult site={site} check={result} isOutdated={isOutdated} onAgain={again} />
      )}
      <ErrorMessage error={error} />
      {key !== undefined && <AcceptHostKey key={key.fingerprint} hostKey={key} by={by} onAccepted={accepted} />}
    </div>
  );
}
