/** Asks where the systems are restored, once for each old host, and shows the pre-flight check of those targets. */
import { useRef } from 'react';
import { judgePreflight } from '../../../../../electron/contract/incident-check.ts';
import { Site } from '../../../../../electron/contract/rebuild.ts';
import { Button } from '../../../components/Buttons.tsx';
import { ErrorMessage } from '../../../components/ErrorMessage.tsx';
import { CheckField, RadioField } from '../../../components/Fields.tsx';
import { Flag } from '../../../components/StatusLabels.tsx';
import { systemName } from '../../../wording.ts';
import type { OperatorChoice } from '../OperatorFields.tsx';
import { addressParamsOf } from '../parameters/sort-questions.ts';
import { ParamFields } from '../ParamFields.tsx';
import type { PlannedSystem } from '../plan-systems.ts';
import type { DraftProps } from '../start-draft.ts';
import { PLACES, START } from '../texts.ts';
import { type PreparedPlan, type PreparedSystem, runsOf } from '../use-recovery-plan.ts';
import { CopyPublicKey } from '../../../components/CopyPublicKey.tsx';
import { AcceptHostKey } from './AcceptHostKey.tsx';
import { ClusterFields, type ClusterSystem, NewCluster, Replacements } from './NewCluster.tsx';
import { NewServer } from './NewServer.tsx';
import { PreflightCells, PreflightProblems } from './Preflight.tsx';
import { PREFLIGHT, SERVER } from './texts.ts';
import { PackageOffer } from './PackageOffer.tsx';
import { ServerLogins } from './ServerLogins.tsx';
import { listReplacements, type RecoveryMap } from '../../../../../electron/contract/recovery-map.ts';
import './target.css';
import { ChangesElsewhere, CorrectionOffer } from './AddressOffers.tsx';

type TargetProps = DraftProps & { plan: PreparedPlan };

const kindOf = ({ outlook }: PreparedPlan, site: string): Site =>
  outlook.sites.find((one) => one.site === site)?.kind ?? 'server';

function clusterSystemsOf(plan: PreparedPlan, site: string): ClusterSystem[] {
  const isOnSite = (name: string): boolean => plan.systems.some((one) => one.system === name && one.site === site);
  return runsOf(plan)
    .filter(({ system, run }) => isOnSite(system) && run.rebuild?.cluster !== undefined)
    .map(({ system, run, runbook }) => ({ system, run, values: plan.values.of(runbook) }));
}

function chooseServers({ draft, onChange }: DraftProps, sites: readonly string[], server: 'new' | 'original'): void {
  const servers = { ...draft.servers, ...Object.fromEntries(sites.map((site) => [site, server])) };
  onChange({ servers, confirmed: false });
}

/** Parameters override the target, so an address from the system page or an earlier attempt must give way. */
function dropTypedAddresses(plan: PreparedPlan, systems: readonly PlannedSystem[]): void {
  for (const { runbook, run } of runsOf(plan)) {
    if (!systems.some((one) => one.runbook === runbook)) continue;
    const { typed, setJudged } = plan.values.of(runbook);
    const names = addressParamsOf(run);
    if (names.some((name) => Object.hasOwn(typed, name)))
      setJudged(Object.fromEntries(Object.entries(typed).filter(([name]) => !names.includes(name))));
  }
}

function CheckStatus({ plan: { check } }: { plan: PreparedPlan }) {
  if (check.isChecking) return <span className="t3">{PLACES.testing}</span>;
  const { state, passed, of } = judgePreflight(check.result);
  if (state === 'unanswered')
    return <Flag tone="red">{check.result?.host_keys.length === 0 ? PREFLIGHT.unanswered : PREFLIGHT.hostKey}</Flag>;
  if (of === 0) return <span className="t3">{PREFLIGHT.outcomes.unknown}</span>;
  const count = PREFLIGHT.count(
    passed,
    of,
    check.isComplete && check.result?.systems.every(({ targets }) => targets.length > 0) === true,
  );
  return state === 'failed' ? <Flag tone="red">{count}</Flag> : <span className="t3">{count}</span>;
}

function SiteCell({ site, systems, ...props }: TargetProps & { site: string; systems: readonly PlannedSystem[] }) {
  const { plan, draft, onChange } = props;
  const takesAddress = systems.some((one) => one.takesAddress);
  const isNew = systems.some((one) => one.isNew);
  const standby = systems[0]?.standby;
  const isKnown = plan.outlook.systems.some((one) => one.site === site);
  const isOneOfMany =
    systems.some((one) => one.hasChoice) && plan.systems.some((one) => one.site !== site && one.hasChoice);
  const field = {
    site,
    address: draft.addresses[site] ?? '',
    onChange: (address: string): void => {
      dropTypedAddresses(plan, systems);
      onChange({ addresses: { ...draft.addresses, [site]: address }, confirmed: false });
    },
  };
  return (
    <td rowSpan={systems.length} className="site">
      {!takesAddress ? (
        <span className={isKnown ? 'mono' : 't3'}>{isKnown ? site : SERVER.unknown}</span>
      ) : kindOf(plan, site) === 'cluster' ? (
        <NewCluster {...field} systems={clusterSystemsOf(plan, site)} />
      ) : (
        <NewServer {...field} />
      )}
      <div className="s12 t3">
        {takesAddress && isKnown && SERVER.replaces(site)}{' '}
        {isOneOfMany && (
          <button
            type="button"
            className="plain link"
            onClick={() => chooseServers(props, [site], isNew ? 'original' : 'new')}
          >
            {isNew ? SERVER.keep : SERVER.replace}
            <span className="sr"> {site}</span>
          </button>
        )}
      </div>
      {takesAddress && standby !== undefined && (
        <CheckField
          label={SERVER.toStandby}
          value={field.address === standby}
          onChange={(isOn) => field.onChange(isOn ? standby : '')}
        />
      )}
    </td>
  );
}

/** The rows are in recovery order. */
function SystemCell({ plan, system }: { plan: PreparedPlan; system: string }) {
  const after = plan.outlook.systems.find((one) => one.system === system)?.after ?? [];
  return (
    <td>
      <div className="med">{systemName(system)}</div>
      {after.length > 0 && <div className="s12 t3">{PREFLIGHT.after(after.map(systemName))}</div>}
    </td>
  );
}

function TargetTable({ kind, ...props }: TargetProps & { kind: Site }) {
  const { plan, draft } = props;
  const { check } = plan;
  const systems = plan.systems.filter(({ site }) => kindOf(plan, site) === kind);
  if (systems.length === 0) return null;
  const hasRebuild = plan.outlook.systems.some(
    (one) => one.is_rebuild && systems.some(({ system }) => system === one.system),
  );
  const checkOf = ({ system, site, takesAddress }: PlannedSystem) => {
    if (takesAddress && (draft.addresses[site] ?? '') === '') return PREFLIGHT.waiting[kind];
    const pending = check.isChecking ? PREFLIGHT.checking : PREFLIGHT.outcomes.unknown;
    return check.result?.systems.find((one) => one.system === system) ?? pending;
  };
  return (
    <table className="table targets">
      <thead>
        <tr>
          <th>{PREFLIGHT.system}</th>
          <th>{SERVER.legend(kind)}</th>
          {hasRebuild ? (
            Object.values(PREFLIGHT.columns[kind]).map((title) => <th key={title}>{title}</th>)
          ) : (
            <th colSpan={4}>{PREFLIGHT.title}</th>
          )}
        </tr>
      </thead>
      {[...Map.groupBy(systems, ({ site }) => site)].map(([site, ofSite]) => (
        <tbody key={site}>
          {ofSite.map((one, index) => (
            <tr key={one.system}>
              <SystemCell plan={plan} system={one.system} />
              {index === 0 && <SiteCell {...props} site={site} systems={ofSite} />}
              <PreflightCells
                kind={kind}
                check={checkOf(one)}
                hasHostKeys={(check.result?.host_keys.length ?? 0) > 0}
              />
            </tr>
          ))}
        </tbody>
      ))}
    </table>
  );
}

/** Asks what replaces the addresses and classes of a system's old site. */
function SystemFields({ plan, onChange, system: { system, runbook, run } }: TargetProps & { system: PreparedSystem }) {
  const values = plan.values.of(runbook);
  const found = plan.check.latest?.systems.find((one) => one.system === system)?.rebuild;
  const isCluster = run.rebuild?.cluster !== undefined;
  const isAddressAsked =
    (!isCluster && 'addresses' in values.typed) ||
    found?.findings.some(({ about, outcome }) => about === 'address' && outcome === 'fail') === true;
  const questions = run.questions.filter(
    ({ name }) => isAddressAsked && run.rebuild !== undefined && name === 'addresses',
  );
  if (questions.length === 0 && !(isCluster && found != null)) return null;
  return (
    <div className="stack">
      {plan.systems.length > 1 && <h3>{systemName(system)}</h3>}
      {isCluster && <Replacements values={values} choices={found?.cluster} addresses={found?.addresses} />}
      <ParamFields
        isCompact
        legend={START.where}
        questions={questions}
        values={values.typed}
        onChange={values.setJudged}
        onType={(typed) => {
          values.setTyped(typed);
          onChange({ confirmed: false });
        }}
      />
    </div>
  );
}

/** A site that can be replaced has its choice in the header. */
function AttackedSites(props: TargetProps) {
  const { systems, outlook } = props.plan;
  const fixed = new Set(systems.filter(({ hasChoice, isNew }) => !hasChoice && !isNew).map(({ site }) => site));
  const isKept = (site: string): boolean => outlook.is_attack && props.draft.servers[site] === 'original';
  const asked = [...fixed].filter((site) => isKept(site) || outlook.attacked_defaults?.includes(site) === true);
  return asked.map((site) => (
    <CheckField
      key={site}
      label={SERVER.attacked(site)}
      value={isKept(site)}
      onChange={(isOn) => chooseServers(props, [site], isOn ? 'original' : 'new')}
    />
  ));
}

interface TargetCardProps extends TargetProps {
  operator: OperatorChoice;
  map: RecoveryMap | undefined;
}

export function TargetCard({ operator, map, ...props }: TargetCardProps) {
  const { plan } = props;
  const { check, systems, outlook } = plan;
  const free = systems.filter(({ hasChoice }) => hasChoice);
  const sites = [...new Set(free.map(({ site }) => site))];
  const kind = sites.every((site) => kindOf(plan, site) === 'cluster') ? 'cluster' : 'server';
  const isNew = free.some((one) => one.isNew);
  const isOriginalSilent = free.length > 0 && !isNew && judgePreflight(check.result).state === 'unanswered';
  const clusters = [...new Set(systems.map(({ site }) => site))].map((site) => ({
    site,
    rebuilds: clusterSystemsOf(plan, site),
  }));
  const details = useRef<HTMLDivElement>(null);
  const accepted = (): void => {
    check.again();
    plan.reload();
    // The button is about to disappear with the focus.
    details.current?.focus({ preventScroll: true });
  };
  return (
    <section className="card target-card" aria-label={START.where}>
      <header>
        <h2>{START.where}</h2>
        <span role="status" className="s13">
          <CheckStatus plan={plan} />
        </span>
        {(check.result ?? check.error) !== null || check.isChecking ? (
          <Button look="quiet" disabled={check.isChecking} onPress={check.again}>
            {PLACES.again}
          </Button>
        ) : null}
        {free.length > 0 && (
          <div className="end server-choice">
            <RadioField
              hideLegend
              legend={SERVER.legend(kind)}
              value={isNew ? 'new' : 'original'}
              options={SERVER.options(kind, sites.length)}
              onChange={(server) => chooseServers(props, sites, server)}
            />
          </div>
        )}
      </header>
      {Site.options.map((one) => (
        <TargetTable key={one} kind={one} {...props} />
      ))}
      <div ref={details} tabIndex={-1} className="target-details">
        <ServerLogins refused={check.result?.refused_logins} onDone={accepted} />
        {free.length > 0 && !isNew && (
          <p className="t2">{isOriginalSilent ? SERVER.isGone(kind, sites.length) : SERVER.inPlace}</p>
        )}
        <AttackedSites {...props} />
        {clusters.map(({ site, rebuilds }) => rebuilds.length > 0 && <ClusterFields key={site} systems={rebuilds} />)}
        {runsOf(plan).map((system) => (
          <SystemFields key={system.runbook} system={system} {...props} />
        ))}
        <ServerNeeds plan={plan} map={map} />
        <PackageOffer plan={plan} />
        <CorrectionOffer plan={plan} />
        <ErrorMessage error={check.error} />
        {check.result !== null && <PreflightProblems check={check.result} />}
        {check.result !== null && <ChangesElsewhere check={check.result} />}
        {check.result?.host_keys.map((key) => (
          <AcceptHostKey
            key={`${key.host} ${key.fingerprint}`}
            hostKey={key}
            operator={operator}
            people={outlook.operators}
            onAccepted={accepted}
          />
        ))}
      </div>
    </section>
  );
}

/** Says what to order, and offers the SSH key, until the login to the new servers works. */
function ServerNeeds({ plan: { outlook, systems, check }, map }: Pick<TargetCardProps, 'plan' | 'map'>) {
  const servers = outlook.sites.filter(
    ({ site, kind }) => kind === 'server' && systems.some((one) => one.site === site && one.takesAddress),
  );
  const hasLogin = check.isComplete && check.latest !== null && judgePreflight(check.latest).state !== 'unanswered';
  if (servers.length === 0 || hasLogin) return null;
  const replaced = servers.flatMap((server) => server.systems);
  return (
    <div className="stack tight">
      {listReplacements(map?.items ?? [], replaced).map((text) => (
        <p key={text} className="s13 t2">
          {text}
        </p>
      ))}
      <CopyPublicKey />
    </div>
  );
}
