/** What is wrong with a compressed file; its reader knows what to call the file. */
export class ContentFault extends Error {
  override readonly name = 'ContentFault';
  readonly kind: 'cut-off' | 'damaged' | 'empty' | 'followed';

  /** @param kind `followed`: after its end come bytes that do not belong to it */
  constructor(kind: ContentFault['kind'], message = '') {
    super(message);
    this.kind = kind;
  }
}
