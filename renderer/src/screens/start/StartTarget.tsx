/** The target section of the start form, with pre-flight results and the runbook's other parameters. */
import type { MethodResult } from '../../../../electron/contract/methods.ts';
import type { Mode } from '../../../../electron/contract/vocabulary.ts';
import { CheckField, RadioField } from '../../components/Fields.tsx';
import { ParamFields } from './ParamFields.tsx';
import { PlaceTests } from './PlaceTests.tsx';
import { needsConfirmation } from './start-draft.ts';
import { StartQuestion } from './StartQuestion.tsx';
import { StartValues } from './StartValues.tsx';
import { START, VALUES } from './texts.ts';
import type { StartValuesState } from './use-start-values.ts';
import { REBUILD_PARAMS, type Site } from '../../../../electron/contract/rebuild.ts';
import { NewCluster, Replacements } from './rebuild/NewCluster.tsx';
import { NewServer } from './rebuild/NewServer.tsx';
import { Preflight } from './rebuild/Preflight.tsx';
import type { RecoveryPair } from './rebuild/recovery-pair.ts';
import { SERVER } from './rebuild/texts.ts';
import './rebuild/rebuild.css';
import { RECOVERY_TIME } from '../../../../electron/contract/point-in-time.ts';

export interface ServerChoice {
  pair: RecoveryPair;
  site: Site;
  /** Switching replaces the form, and the focus must stay on the choice. */
  hasSwitched: boolean;
  onChoose(runbook: string): void;
}

interface StartTargetProps {
  runbook: string;
  servers: ServerChoice | null;
  /** The operator's name, or empty if none is selected. */
  by: string;
  mode: Mode;
  prepared: MethodResult<'run.prepare'>;
  values: StartValuesState;
  isConfirmed: boolean;
  onConfirm(isConfirmed: boolean): void;
}

/** Decides in which part of the form each parameter is asked. */
function sortQuestions(props: Pick<StartTargetProps, 'runbook' | 'servers' | 'mode' | 'prepared' | 'values'>) {
  const { runbook, servers, mode, prepared, values } = props;
  const host = prepared.rebuild?.host ?? null;
  const cluster = prepared.rebuild?.cluster ?? null;
  const isAddressAsked =
    (cluster === null && 'addresses' in values.typed) ||
    values.check?.result?.findings.some(({ about, outcome }) => about === 'address' && outcome === 'fail') === true;
  const ofSite = [host?.login, host?.port, ...Object.values(cluster ?? {})];
  const internal = prepared.rebuild === undefined ? [] : [...ofSite, ...Object.keys(REBUILD_PARAMS)];
  const questions = prepared.questions.filter(({ name }) => name !== RECOVERY_TIME && !internal.includes(name));
  // The choice of server replaces the fields of the targets, which are then collapsed with the other parameters.
  const showsPlaces = mode === 'live' && (host ?? cluster) === null && servers?.pair.original !== runbook;
  const ofPlaces = questions.filter(({ name }) => showsPlaces && prepared.of_places.includes(name));
  const isCopy = (name: string): boolean =>
    prepared.copies.some((one) => one.name === name && (one.copies.length > 0 || one.before !== undefined));
  const others = questions.filter((one) => !ofPlaces.includes(one) && !isCopy(one.name));
  return { host, cluster, isAddressAsked, ofPlaces, others };
}

export function StartTarget({
  runbook,
  servers,
  by,
  mode,
  prepared,
  values,
  isConfirmed,
  onConfirm,
}: StartTargetProps) {
  const isLive = mode === 'live';
  const { tests, check } = values;
  const { host, cluster, isAddressAsked, ofPlaces, others } = sortQuestions({
    runbook,
    servers,
    mode,
    prepared,
    values,
  });
  const fields = {
    values: values.typed,
    onChange: values.setJudged,
    onType: (typed: StartValuesState['typed']): void => {
      values.setTyped(typed);
      onConfirm(false);
    },
  };
  const isLiveRebuild = isLive && prepared.rebuild !== undefined;
  const hasPlaces = servers !== null || isLiveRebuild || ofPlaces.length > 0 || (tests?.result?.tests.length ?? 0) > 0;
  if (!hasPlaces && others.length === 0) return null;
  return (
    <StartQuestion title={hasPlaces ? START.where : START.values}>
      {(servers !== null || host !== null) && (
        <div className="row wrap server-choice">
          {servers !== null && (
            <RadioField
              hideLegend
              legend={SERVER.legend(servers.site)}
              autoFocus={servers.hasSwitched}
              value={servers.pair.new === runbook ? 'new' : 'original'}
              options={SERVER.options(servers.site)}
              onChange={(server) => servers.onChoose(servers.pair[server])}
            />
          )}
          {host !== null && <NewServer names={host} values={values} />}
          {servers?.pair.original === runbook && <p className="s13 t2">{SERVER.inPlace}</p>}
        </div>
      )}
      {cluster !== null && <NewCluster names={cluster} values={values} questions={prepared.questions} />}
      {cluster !== null && <Replacements values={values} choices={check?.result?.cluster} />}
      <ParamFields legend={START.where} isCompact questions={ofPlaces} {...fields} />
      {tests !== null && hasPlaces && <PlaceTests query={tests} slots={prepared.copies} />}
      {isLiveRebuild && (
        <Preflight site={cluster === null ? 'server' : 'cluster'} query={check} by={by} onKeyAccepted={values.reload} />
      )}
      {isAddressAsked && (
        <ParamFields isCompact questions={prepared.questions.filter(({ name }) => name === 'addresses')} {...fields} />
      )}
      <StartValues prepared={{ ...prepared, questions: others }} mode={mode} {...fields}>
        {needsConfirmation(prepared, mode) && (
          <CheckField label={VALUES.confirm} value={isConfirmed} onChange={onConfirm} />
        )}
      </StartValues>
    </StartQuestion>
  );
}
