/** Points to each recovery that has not returned to normal, also after its incident was closed. */
import { describeProgress, type HomeView } from '../../../../electron/contract/home.ts';
import { ScreenLink } from '../../components/Buttons.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { OPEN_WORK } from './texts.ts';

export function NormalNotice({ lists = [] }: { lists: HomeView['normal'] }) {
  return lists.map((list) => (
    <Notice key={list.incident} tone="amber">
      {describeProgress(list)}.{' '}
      <ScreenLink className="link" to={{ screen: 'incident', id: list.incident }}>
        {OPEN_WORK.normal}
      </ScreenLink>
    </Notice>
  ));
}
