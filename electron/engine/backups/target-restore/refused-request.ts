/** Ends a relay. The message is a clause about the target. */
export class RefusedRequest extends Error {
  override readonly name = 'RefusedRequest';

  constructor() {
    super('its program asked for more than reading the repository');
  }
}
