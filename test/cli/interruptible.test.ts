import { expect, it } from 'vitest';
import { interruptible } from '../../electron/cli/interruptible.ts';

it('does not report an interruption as a bug', async () => {
  const work = async (signal: AbortSignal): Promise<void> => {
    process.emit('SIGWINCH', 'SIGWINCH');
    signal.throwIfAborted();
  };
  await expect(interruptible(['SIGWINCH'], work)).rejects.toMatchObject({ code: 'waiting' });
});
