/** The age of this laptop's kits, and what they need. */
import { isKitCurrent, type KitStatus } from '../../../../electron/contract/kit.ts';
import { ScreenLink } from '../../components/Buttons.tsx';
import { Notice } from '../../components/StatusLabels.tsx';
import { OPEN_KIT, PACK_KIT } from '../kit/kit-routes.ts';
import { KIT } from '../kit/texts.ts';

export function KitAge({ status: { packed, imported } }: { status: KitStatus }) {
  const view = { to: { screen: 'kit' }, label: KIT.title } as const;
  const kits = [
    packed && {
      summary: packed.summary,
      isDue: !isKitCurrent(packed),
      ...(packed.changes.length + packed.missing.length > 0 ? { to: PACK_KIT, label: KIT.pack(true) } : view),
    },
    imported && {
      summary: imported.summary,
      isDue: imported.is_locked || imported.missing.length > 0,
      ...(imported.is_locked ? { to: OPEN_KIT, label: KIT.open } : view),
    },
  ];
  return kits
    .filter((kit) => kit !== null)
    .map(({ summary, isDue, to, label }) => (
      <Notice key={summary} tone={isDue ? 'amber' : 'grey'}>
        {summary}{' '}
        <ScreenLink className="link" to={to}>
          {label}
        </ScreenLink>
      </Notice>
    ));
}
