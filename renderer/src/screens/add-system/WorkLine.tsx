import type { AddView } from '../../../../electron/contract/add-system-methods.ts';
import { Button } from '../../components/Buttons.tsx';
import { Glyph } from '../../components/Glyph.tsx';
import { Meter } from '../../components/Measures.tsx';
import { useCall } from '../../engine-context.ts';
import { ADD_SYSTEM } from './texts.ts';

/** Shows what the engine is doing, and cancels it. */
export function WorkLine({
  work: { doing, done_bytes: done, total_bytes: total },
}: {
  work: NonNullable<AddView['work']>;
}) {
  const cancel = useCall('add.cancel', {}, () => {});
  return (
    <div className="row grow work-line">
      <Glyph tone="blue" />
      <div className="grow">
        <p className="med cut" role="status">
          {doing}…
        </p>
        <p className="s12 t3 tn">
          {done === null || total === null ? ADD_SYSTEM.working : ADD_SYSTEM.progress(Math.min(done, total), total)}
        </p>
      </div>
      {done !== null && total !== null && <Meter value={Math.min(done, total)} target={total} tone="blue" />}
      <Button tall onPress={cancel.run}>
        {ADD_SYSTEM.cancel}
      </Button>
    </div>
  );
}
