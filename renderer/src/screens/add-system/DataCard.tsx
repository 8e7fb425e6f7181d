/** Lists production's data with the backup of each item. */
import {
  choiceOf,
  hasLockedBackup,
  hasSearched,
  neededData,
  type ProposedData,
  uncoveredData,
  providerSnapshotOf,
  withUsedSnapshots,
} from '../../../../electron/contract/add-system.ts';
import { roundedDuration } from '../../../../electron/contract/incident-times.ts';
import { formatBytes } from '../../../../electron/contract/wording.ts';
import { Button } from '../../components/Buttons.tsx';
import { Card } from '../../components/Card.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { describeLogin, describeProviderSnapshot } from '../../../../electron/contract/outside-server.ts';
import { Flag } from '../../components/StatusLabels.tsx';
import { Table } from '../../components/Table.tsx';
import { useNow } from '../../use-now.ts';
import type { DataAction, FormProps } from './form-props.ts';
import { DATA } from './texts.ts';

export function DataCard({ onData, ...form }: FormProps & { onData(action: DataAction, item: string): void }) {
  const { proposal, settings } = form;
  const data = neededData(proposal, settings);
  const uncovered = uncoveredData(proposal, settings);
  const isSearched = hasSearched(proposal) && !hasLockedBackup(proposal);
  return (
    <Card title={proposal.source === 'server' ? DATA.titleOfServer : DATA.title}>
      {data.length === 0 ? (
        <p className="body t2">{DATA.none}</p>
      ) : (
        <Table columns={DATA.columns}>
          {data.map((item) => {
            const isOpen = uncovered.includes(item);
            const select = isOpen ? DATA.select : DATA.change;
            return (
              <tr key={item.id} className={isOpen && isSearched ? 'uncovered' : undefined}>
                <td className="med data-name">{item.name}</td>
                <td className="t2">{item.type}</td>
                <td>
                  <Cover {...form} item={item} isSearched={isSearched} />
                  {item.server !== undefined && !(item.id in settings.exclude) && (
                    <span className="block anywhere s12 t2">
                      {describeLogin(item.server, withUsedSnapshots(proposal, settings))}
                    </span>
                  )}
                </td>
                <td className="num nw">{item.size !== null && formatBytes(item.size)}</td>
                <td className="num nw">
                  {item.restored_from === null && (
                    <Button
                      look="quiet"
                      label={DATA.actionFor(select, item.name)}
                      onPress={() => onData('select', item.id)}
                    >
                      {select}
                    </Button>
                  )}
                  {isOpen && (
                    <Button
                      look="quiet"
                      label={DATA.excludeTitle(item.name)}
                      onPress={() => onData('exclude', item.id)}
                    >
                      {DATA.exclude}
                    </Button>
                  )}
                </td>
              </tr>
            );
          })}
        </Table>
      )}
      {uncovered.length > 0 && isSearched && <p className="body below s13 t2">{DATA.willFail}</p>}
    </Card>
  );
}

function Cover({ item, settings, isSearched }: FormProps & { item: ProposedData; isSearched: boolean }) {
  const now = useNow();
  const choice = choiceOf(item, settings);
  const reason = settings.exclude[item.id];
  if (item.restored_from !== null) return <Flag tone="green">{DATA.existing(item.restored_from)}</Flag>;
  if (reason !== undefined) return <span className="t2">{DATA.excluded(reason)}</span>;
  const snapshot = providerSnapshotOf(item, settings);
  if (snapshot !== undefined)
    return <Backup isVerified={false} title={DATA.ofSnapshot(snapshot)} detail={describeProviderSnapshot(snapshot)} />;
  if (choice === undefined)
    return isSearched ? <Flag tone="red">{DATA.missing}</Flag> : <span className="t3">{DATA.notSelected}</span>;
  const age = roundedDuration(Math.max(0, now - Date.parse(choice.made_at)) / 1000);
  const isVerified = choice.is_match && choice.is_unverified !== true;
  return <Backup isVerified={isVerified} title={choice.title} detail={DATA.evidence(age, choice.evidence)} />;
}

function Backup({ isVerified, title, detail }: { isVerified: boolean; title: string; detail: string }) {
  return (
    <div className="row">
      <Glyph tone={isVerified ? 'green' : 'amber'} />
      <div className="grow anywhere">
        {title}
        <span className="block s12 t3">{detail}</span>
      </div>
    </div>
  );
}
