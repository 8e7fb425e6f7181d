/** The printed steps of a whole server. */
import { unprintable } from '../../printed-step.ts';
import { SystemdSteps } from '../systemd/steps.ts';

export class ServerSteps extends SystemdSteps {
  override load(): void {
    throw unprintable("a merge with the target's accounts and packages");
  }

  override install(): void {
    throw unprintable("a merge with the target's settings");
  }
}
