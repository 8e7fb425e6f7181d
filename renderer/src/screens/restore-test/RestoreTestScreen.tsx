/** Shows the result of a restore test: the restored contents and proposed checks, or why it was not verified. */
import { useState } from 'react';
import { NOT_ISOLATED } from '../../../../electron/contract/isolation.ts';
import type { RestoreTestView } from '../../../../electron/contract/restore-test-methods.ts';
import { type RestoreTest, groupTables, type TableGroup } from '../../../../electron/contract/restore-test.ts';
import { LoadingPage, Page, PageHead } from '../../app/Page.tsx';
import type { Route, ScreenProps } from '../../app/route.ts';
import { Button, PrimaryButton } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { isRestoredLevel } from '../../../../electron/contract/vocabulary.ts';
import { isVerified } from '../../../../electron/contract/nightly.ts';
import { Notice, StatusIcon, StatusWord } from '../../components/StatusLabels.tsx';
import { useQuery, useEngine, useAction } from '../../engine-context.ts';
import { ladderLevels } from '../readiness/ladder.ts';
import { restoreRate } from '../readiness/restore-rate.ts';
import { findAlarm } from '../../../../electron/contract/comparison.ts';
import { factsOf } from '../../../../electron/contract/backup-facts.ts';
import { ReportPage } from '../../app/ReportPage.tsx';
import { flattenTree, partDisplayName, type RestoreTestNode } from '../../../../electron/contract/restore-test-tree.ts';
import { Table } from '../../components/Table.tsx';
import { useNavigation } from '../../app/navigation.ts';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { parseLimit, ProposedChecks, useChecks } from './ProposedChecks.tsx';
import { Levels } from './Levels.tsx';
import { NightlyNotice } from './NightlyNotice.tsx';
import { OlderRestorePoints } from './OlderRestorePoints.tsx';
import { OtherBackups } from './OtherBackups.tsx';
import { KEEP, restoreTestStatus, RESULT, TREE, TEMPLATE, formatCount, formatMoment, TABLES } from './texts.ts';
import { ComparisonCard } from './ComparisonCard.tsx';
import { topicOfTest } from '../../../../electron/contract/troubleshooting.ts';
import { Troubleshooting } from '../../components/Troubleshooting.tsx';
import '../audit-log/audit-log.css';

const isRestored = ({ outcome, level }: RestoreTest): boolean => isVerified(outcome) && isRestoredLevel(level);

function routeToBackup({ backup: { source } }: RestoreTest): Route {
  return { screen: 'prove', at: [source.at], source };
}

function CheckResults({ checks }: Pick<RestoreTest, 'checks'>) {
  if (checks.length === 0) return null;
  return (
    <Card title={RESULT.checks}>
      <ul className="prove-list">
        {checks.map(({ title, ok, found }, index) => (
          <li key={index}>
            <StatusIcon state={ok ? RESULT.passed : RESULT.notPassed} />
            <span>
              {title} <span className="block s12 t2">{found}</span>
            </span>
          </li>
        ))}
      </ul>
    </Card>
  );
}

function TestFacts({ view: { proof, runbook, picked_rows } }: { view: RestoreTestView }) {
  const rate = restoreRate(proof, null);
  return (
    <div className="card">
      <div className="body stack s13 t2 anywhere">
        <p>{RESULT.tested(proof)}</p>
        {picked_rows.length > 0 && (
          <details className="folded">
            <summary>{RESULT.pickedRows}</summary>
            {picked_rows.map(({ title, text }) => (
              <p key={title}>
                {title}
                <span className="block mono s12 t1">{text}</span>
              </p>
            ))}
          </details>
        )}
        {rate !== null && <p>{rate.measured}</p>}
        {rate !== null && factsOf(proof.evidence).full_size !== factsOf(proof.evidence).size && (
          <p>{RESULT.projected(rate.projected)}</p>
        )}
        {factsOf(proof.evidence).server_isolated === false && <p className="tx c-amber">{NOT_ISOLATED.restoreTest}</p>}
        <p>{RESULT.removed}</p>
        <div className="row">
          {isRestored(proof) && <Button to={routeToBackup(proof)}>{RESULT.again}</Button>}
          {runbook !== null && <Button to={{ screen: 'system', runbook, tab: 'runbooks' }}>{RESULT.runbook}</Button>}
        </div>
      </div>
    </div>
  );
}

function ResultNotices({ view: { proof } }: { view: RestoreTestView }) {
  const help = <Troubleshooting topic={topicOfTest(proof)} />;
  return (
    <>
      {proof.outcome === 'fail' && (
        <Notice tone="red">
          {findAlarm(proof.evidence) === undefined ? RESULT.failed : RESULT.ransomware}
          {help}
        </Notice>
      )}
      {proof.outcome === 'unknown' && (
        <Notice tone="amber" shape="unknown">
          {RESULT.unknown}
          {help}
        </Notice>
      )}
    </>
  );
}

const LARGEST = 8;
const EMPTY = 3;

/** Shows the largest tables and the empty ones, which are the most likely to indicate a problem. */
function ReturnedTables({ group }: { group: TableGroup }) {
  const { tables } = group;
  const [showsAll, setShowsAll] = useState(false);
  const sorted = [...tables].sort((a, b) => b.rows - a.rows);
  const shown = showsAll
    ? sorted
    : [
        ...sorted.filter(({ rows }) => rows > 0).slice(0, LARGEST),
        ...sorted.filter(({ rows }) => rows === 0).slice(0, EMPTY),
      ];
  return (
    <section className="card" aria-label={TABLES.labelOf(group)}>
      <Table columns={TABLES.columns(group)} className="counted">
        {shown.map(({ name, rows, newest }) => (
          <tr key={name}>
            <td className="med anywhere">{partDisplayName(name)}</td>
            <td className="num">{rows === 0 ? TABLES.empty : formatCount(rows)}</td>
            <td className="num t2 nw">{newest === null ? TABLES.noDate : formatMoment(newest.at)}</td>
          </tr>
        ))}
      </Table>
      {shown.length < tables.length && (
        <p className="card-foot">
          <Button onPress={() => setShowsAll(true)}>{TABLES.showAll(tables.length)}</Button>
        </p>
      )}
    </section>
  );
}

function RecordedTest({ view, reload }: { view: RestoreTestView; reload(): void }) {
  const { proof, runbook, starter } = view;
  const { id, backup } = proof;
  const [checks, edit] = useChecks(view);
  const ticked = checks.filter((check) => check.ticked);
  const isGood = isRestored(proof);
  const canKeep = isGood && runbook === null && view.parts.length > 0;
  const tree = proof.tree?.parts.length === 0 ? undefined : proof.tree;
  const levels = <Levels title={RESULT.copy(proof)} levels={ladderLevels(proof)} />;
  return (
    <Page className="prove">
      <PageHead
        {...RESULT.head(proof, isGood)}
        badge={proof.outcome !== 'pass' && <StatusWord badge state={restoreTestStatus(proof)} />}
      >
        <Button to={{ screen: 'proof', id, report: true }}>{RESULT.page}</Button>
        {!isGood && <PrimaryButton id={`again ${id}`} label={RESULT.again} to={routeToBackup(proof)} />}
        {canKeep && (
          <PrimaryButton
            id={`checks ${id}`}
            label={KEEP.open(ticked.length)}
            missing={ticked.some((check) => parseLimit(check) === null) ? KEEP.needLimits : undefined}
            to={{ screen: 'add-system', test: id }}
          />
        )}
        {isGood && runbook !== null && (
          <PrimaryButton id={`system ${id}`} label={RESULT.system} to={{ screen: 'system', runbook }} />
        )}
      </PageHead>
      <ResultNotices view={view} />
      {runbook !== null && <NightlyNotice />}
      {tree === undefined ? levels : <RestoreTestTree tree={tree} />}
      <div className="prove-halves even">
        <div className="prove-column">
          {proof.comparison !== undefined && (
            <ComparisonCard view={view} comparison={proof.comparison} onAccepted={reload} />
          )}
          {groupTables(proof).map((group) => (
            <ReturnedTables key={group.part} group={group} />
          ))}
          <TestFacts view={view} />
        </div>
        <div className="prove-column">
          {view.search !== null && <OlderRestorePoints view={view} />}
          <OtherBackups backup={backup} />
          {canKeep && (
            <Card title={KEEP.checks}>
              <ProposedChecks value={checks} onChange={edit} />
            </Card>
          )}
          <CheckResults checks={proof.checks.filter(({ is_sample }) => is_sample !== true)} />
          {view.search === null && <OlderRestorePoints view={view} />}
          {isGood && starter !== null && <TemplateCard {...starter} id={id} />}
        </div>
      </div>
      {tree !== undefined && levels}
    </Page>
  );
}

export function RestoreTestScreen({ route: { id, report } }: ScreenProps<'proof'>) {
  const { result, error, reload } = useQuery('prove.get', report === true ? null : { id });
  if (report === true) return <TestReport id={id} />;
  return result === null ? (
    <LoadingPage texts={RESULT.loading} error={error} />
  ) : (
    <RecordedTest view={result} reload={reload} />
  );
}

function TestReport({ id }: { id: string }) {
  const { client } = useEngine();
  const page = useQuery('prove.page', { id });
  return (
    <ReportPage
      title={page.result?.copy ?? null}
      name={`proof-${id}`}
      report={page}
      formats={RESULT.pageFormats}
      write={(_format, path) => client.call('prove.write', { id, path })}
      primary={<PrimaryButton id={`proof ${id}`} label={RESULT.back} to={{ screen: 'proof', id }} />}
    />
  );
}

/** Shows the backup and the dumps, databases and archives nested inside it. */
function RestoreTestTree({ tree }: { tree: RestoreTestNode }) {
  return (
    <section className="card" aria-label={TREE.label}>
      <Table columns={TREE.columns} className="proof-tree">
        {flattenTree(tree).map((node, index) => (
          <tr key={index}>
            <td className="anywhere">
              <span className="block" data-depth={node.depth} style={{ marginInlineStart: `${node.depth}rem` }}>
                <b className="med">{partDisplayName(node.name)}</b>
                <span className="block s12 t2">{node.title}</span>
              </span>
            </td>
            <td className="nw">
              <StatusWord state={TREE.status(node)} />
            </td>
            <td className="anywhere">{node.summary}</td>
          </tr>
        ))}
      </Table>
    </section>
  );
}

function TemplateCard({ id, name, title }: { id: string; name: string; title: string }) {
  const { client, dialogs } = useEngine();
  const { go } = useNavigation();
  const save = useAction(async () => {
    const into = await dialogs.chooseOpen({ title: TEMPLATE.save, kinds: [], folder: true });
    if (into !== null)
      go({ screen: 'add-system', runbooks: [(await client.call('prove.starter', { id, name, into })).path] });
  });
  return (
    <Card title={TEMPLATE.title}>
      <div className="body stack s13">
        <p className="med">{title}</p>
        <p className="t2">{TEMPLATE.difference}</p>
        <ErrorMessage error={save.error} />
        <div>
          <Button onPress={save.run}>{TEMPLATE.save}</Button>
        </div>
      </div>
    </Card>
  );
}
