import { formatEvery } from '../../wording.ts';
import { SideList } from '../../components/SideSection.tsx';
import { Fragment } from 'react';
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import { expectationsOf } from '../../../../electron/contract/runbook.ts';
import { durationSeconds } from '../../../../electron/contract/scalars.ts';
import { formatDuration } from '../../../../electron/contract/wording.ts';
import { Glyph } from '../../components/Glyph.tsx';
import { FACTS } from './texts.ts';
import { shownParams } from '../../../../electron/contract/shown-params.ts';

function Targets({ targets }: { targets: MethodResult<'runbook.get'>['runbook']['front']['targets'] }) {
  const parts = [
    targets?.rto === undefined ? null : `RTO ${formatDuration(durationSeconds(targets.rto))}`,
    targets?.rpo === undefined ? null : `RPO ${formatDuration(durationSeconds(targets.rpo))}`,
  ].filter((part) => part !== null);
  return (
    <>
      {parts.length === 0 ? FACTS.noTargets : parts.join(', ')}
      {targets?.recommended === true && parts.length > 0 ? FACTS.recommended : ''}
    </>
  );
}

/**
 * Lists the alternative recovery tiers, because the runbook's RTO and RPO are only defaults until the site sets its
 * own.
 */
function Classes({ targets }: { targets: MethodResult<'runbook.get'>['runbook']['front']['targets'] }) {
  return (targets?.classes ?? []).map((row) => (
    <Fragment key={row.id}>
      <dt>{FACTS.otherTargets(row.id)}</dt>
      <dd>
        <Targets targets={{ rto: row.rto, rpo: row.rpo }} />
        <span className="block t3 s12">{row.title}</span>
      </dd>
    </Fragment>
  ));
}

/** Lists the runbook's parameters and their defaults. */
function Values({ read }: { read: MethodResult<'runbook.get'> }) {
  const rows = shownParams(read.runbook, read.called);
  return (
    <SideList title={FACTS.values}>
      {rows.map(([name, param]) => (
        <li key={name} className="symptom">
          <span>
            {param.prompt ?? name}
            <span className="block t2 mono s12">
              {param.default === undefined
                ? FACTS.noDefault(param.type, param.at_step === true)
                : String(param.default)}
            </span>
          </span>
        </li>
      ))}
    </SideList>
  );
}

/** Lists the runbook's known issues, exercise injects and source documents. */
function Background({ runbook }: { runbook: MethodResult<'runbook.get'>['runbook'] }) {
  const { source } = runbook.front;
  return (
    <>
      <SideList title={FACTS.injects}>
        {runbook.injects.map((inject) => (
          <li key={inject.id} className="symptom">
            <span>
              <b className="med">{inject.title}</b>
              <span className="block t2">
                {[inject.text, ...expectationsOf(inject).map(({ action }) => FACTS.expected(action))]
                  .filter((part) => part !== undefined)
                  .join(' ')}
              </span>
            </span>
          </li>
        ))}
      </SideList>
      <SideList title={FACTS.gaps}>
        {runbook.findings.map((finding) => (
          <li key={finding.id} className="symptom">
            <span>
              <b className="med">{finding.title}</b>
              {finding.text !== undefined && <span className="block t2">{finding.text}</span>}
            </span>
          </li>
        ))}
      </SideList>
      {source !== undefined && (
        <SideList title={FACTS.sources}>
          {[source.document, ...(source.references ?? [])].flatMap((name) =>
            name === undefined ? [] : [<li key={name}>{name}</li>],
          )}
        </SideList>
      )}
    </>
  );
}

export function RunbookFacts({
  read,
  numbers,
}: {
  read: MethodResult<'runbook.get'>;
  numbers: ReadonlyMap<string, number>;
}) {
  const { runbook } = read;
  const { front } = runbook;
  const gates = runbook.steps.filter((step) => step.block.point_of_no_return === true);
  const budget = runbook.steps.reduce(
    (sum, step) => sum + (step.block.budget === undefined ? 0 : durationSeconds(step.block.budget)),
    0,
  );
  return (
    <aside className="meta" aria-label={FACTS.about}>
      <section>
        <dl className="kv">
          <dt>{FACTS.targets}</dt>
          <dd>
            <Targets targets={front.targets} />
          </dd>
          <Classes targets={front.targets} />
          <dt>{FACTS.severity}</dt>
          <dd>{front.severity}</dd>
          <dt>{FACTS.owner}</dt>
          <dd>{front.owner}</dd>
          <dt>{FACTS.reviewed}</dt>
          <dd>
            {front.reviewed}
            {front.review_every === undefined ? '' : `, ${formatEvery(front.review_every)}`}
          </dd>
          <dt>{FACTS.version}</dt>
          <dd className="mono s12">{FACTS.digest(runbook.sha256)}</dd>
          <dt>{FACTS.steps}</dt>
          <dd>{FACTS.stepCount(runbook.steps.length, budget)}</dd>
        </dl>
      </section>
      <SideList title={FACTS.noReturn}>
        {gates.map((step) => (
          <li key={step.id}>
            <Glyph shape="ponr" tone="amber" />
            {numbers.get(step.id)} {step.title}
          </li>
        ))}
      </SideList>
      {front.drills !== undefined && (
        <SideList title={FACTS.drills}>
          {front.drills.map((drill) => (
            <li key={drill.title} className="symptom">
              <span>
                {drill.title}
                {drill.scope !== undefined && <span className="block t2">{drill.scope}</span>}
              </span>
              <span className="end">{drill.every === undefined ? drill.kind : formatEvery(drill.every)}</span>
            </li>
          ))}
        </SideList>
      )}
      <SideList title={FACTS.checks}>
        {runbook.checks.map((check) => (
          <li key={check.id} className="symptom">
            <span>
              {check.block.title}
              {check.block.remedy !== undefined && <span className="block t2">{check.block.remedy}</span>}
            </span>
            <span className="end">{FACTS.checkSeverity[check.block.severity]}</span>
          </li>
        ))}
      </SideList>
      <SideList title={FACTS.symptoms}>
        {runbook.symptoms.map((symptom) => (
          <li key={symptom.id} className="symptom">
            <span>
              <b className="med">{symptom.see}</b>
              <span className="block t2">
                {symptom.cause}. {symptom.fix}
              </span>
            </span>
          </li>
        ))}
      </SideList>
      <Values read={read} />
      <Background runbook={runbook} />
    </aside>
  );
}
