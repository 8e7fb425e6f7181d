/** The details of the item that is selected on the recovery map. */
import {
  describeCost,
  listAffected,
  LOST_ITEM_SCENARIO,
  MAP_STATE_LABELS,
  type MapItem,
  type RecoveryMap,
} from '../../../../electron/contract/recovery-map.ts';
import { formatUtcDateTime, joinWithAnd } from '../../../../electron/contract/wording.ts';
import { useNavigation } from '../../app/navigation.ts';
import { Button } from '../../components/Buttons.tsx';
import { ErrorMessage } from '../../components/ErrorMessage.tsx';
import { StatusWord } from '../../components/StatusLabels.tsx';
import { useAction, useEngine } from '../../engine-context.ts';
import { MAP, MAP_LOOKS } from './texts.ts';

/** The longest detail that a scenario accepts. */
const MAX_FACT = 200;

export function MapSelection({ map, item }: { map: RecoveryMap; item: MapItem }) {
  const { client } = useEngine();
  const { go } = useNavigation();
  const planTabletop = useAction(async () => {
    const { preparation } = await client.call('scenario.company', {});
    const names = listAffected(map, item.id).map(({ name }) => name);
    const listed = joinWithAnd(names);
    const affected = listed.length > MAX_FACT ? MAP.systems(names.length) : listed;
    const given = { ...preparation.given, lost: MAP.lost(item).slice(0, MAX_FACT), affected };
    await client.call('scenario.prepare', { ...preparation, scenario: LOST_ITEM_SCENARIO, given });
    go({ screen: 'drills' });
  });
  const nameOf = (id: string): string => map.items.find((one) => one.id === id)?.name ?? id;
  const links = map.links.filter(({ from, to }) => from === item.id || to === item.id);
  return (
    <div className="map-selection">
      <div className="row">
        <p className="grow">
          <b className="semi">{item.name}.</b> {describeCost(map, item)} {item.replacement}
        </p>
        <Button onPress={planTabletop.run}>{MAP.tabletop}</Button>
      </div>
      <ErrorMessage error={planTabletop.error} />
      <ul>
        {links.map(({ from, to, state, evidence, at }) => (
          <li key={`${from} ${to}`}>
            <StatusWord state={{ ...MAP_LOOKS[state], word: MAP_STATE_LABELS[state] }} />
            <b className="med">{from === item.id ? MAP.neededBy(nameOf(to)) : MAP.needs(nameOf(from))}</b>
            <span className="t2">
              {evidence} {at !== null && <span className="t3">{formatUtcDateTime(at)}</span>}
            </span>
          </li>
        ))}
      </ul>
    </div>
  );
}
