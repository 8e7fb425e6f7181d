/** What a rebuild would stop to ask: whether the old site is fenced, the snapshot as expected and the target fit. */
import { blocksStart } from '../../../../electron/contract/incident-check.ts';
import { CheckField, TextField } from '../../components/Fields.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { SnapshotChanges } from './parameters/SnapshotField.tsx';
import type { DraftProps } from './start-draft.ts';
import { CONFIRM, SNAPSHOT, WARNINGS } from './texts.ts';
import type { PreparedPlan } from './use-recovery-plan.ts';

export function Confirmations({ plan: { outlook, check }, draft, onChange }: DraftProps & { plan: PreparedPlan }) {
  const sites = outlook.sites.filter(({ needs_fence }) => needs_fence).map(({ site }) => site);
  const changed = outlook.systems.flatMap(({ system, snapshot }) =>
    snapshot?.needs_review === true ? [{ system, ...snapshot }] : [],
  );
  const probes = check.latest?.old_sites.filter(({ site }) => sites.includes(site)) ?? [];
  const answering = probes.filter(({ state }) => state === 'answers');
  const review = (isOn: boolean): void =>
    onChange({ reviewed: Object.fromEntries(isOn ? changed.map(({ system, id }) => [system, id]) : []) });
  return (
    <>
      {outlook.systems.map(
        ({ system, snapshot }) =>
          snapshot?.is_suspect === true && (
            <Notice key={system} tone="amber">
              {SNAPSHOT.suspect(system)}
            </Notice>
          ),
      )}
      {changed.map(({ system, id, changes }) => (
        <SnapshotChanges key={`${system} ${id}`} system={system} changes={changes} />
      ))}
      {changed.length > 0 && (
        <CheckField
          label={CONFIRM.reviewed}
          value={changed.every(({ system, id }) => draft.reviewed[system] === id)}
          onChange={review}
        />
      )}
      {probes.map(({ site, state, text }) =>
        state === 'silent' ? (
          <p key={site} className="s13 t2 anywhere">
            {text}
          </p>
        ) : (
          <Notice key={site} tone="amber">
            {sites.length > 1 ? `${site}: ${text}` : text}
          </Notice>
        ),
      )}
      {sites.length > 0 && (
        <CheckField
          label={CONFIRM.fenced(sites)}
          value={sites.every((site) => draft.fenced.includes(site))}
          onChange={(isOn) => onChange({ fenced: isOn ? sites : [] })}
        />
      )}
      {answering.map(({ site }) => (
        <div key={site} className="acks">
          <TextField
            label={CONFIRM.oldSiteReason(site)}
            placeholder={WARNINGS.recorded}
            value={draft.oldSiteReasons[site] ?? ''}
            onChange={(reason) => onChange({ oldSiteReasons: { ...draft.oldSiteReasons, [site]: reason } })}
          />
        </div>
      ))}
      {blocksStart(check.result) && (
        <CheckField
          label={CONFIRM.despitePreflight}
          value={draft.despitePreflight === check.targets}
          onChange={(isOn) => onChange({ despitePreflight: isOn ? check.targets : null })}
        />
      )}
    </>
  );
}
