import { Button } from '../../components/Buttons.tsx';
import { PRINT_KIT_KEY } from './kit-routes.ts';
import { KIT } from './texts.ts';

/** @param hasKey The kit's key is escrowed already, so its shares are fixed in Keys. */
export function KeySharesButton({ hasKey }: { hasKey: boolean }) {
  return <Button to={hasKey ? { screen: 'escrow', id: null } : PRINT_KIT_KEY}>{KIT.shares(hasKey)}</Button>;
}
