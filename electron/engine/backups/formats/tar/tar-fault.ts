import { FaultError } from '../../core/fault.ts';

/** The archive is not valid tar. */
export class TarFault extends FaultError {
  override readonly name = 'TarFault';
}
