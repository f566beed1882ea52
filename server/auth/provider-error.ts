/**
 * A sign-in failed. `unavailable`: the provider does not respond. `refused`: the provider, or a check of its response, rejects the person.
 */
export class ProviderError extends Error {
  override readonly name = 'ProviderError';
  readonly kind: 'unavailable' | 'refused';
  constructor(kind: ProviderError['kind'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}
