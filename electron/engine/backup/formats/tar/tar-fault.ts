import { FaultError } from '../../core/fault.ts';

/** The archive itself is not as tar writes it. */
export class TarFault extends FaultError {
  override readonly name = 'TarFault';
}
