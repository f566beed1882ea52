/** Loads the sign-in provider only on nodes whose settings name one, because the OpenID Connect library is large. */
import type { MonotonicMs } from '../clock/clock.ts';
import type { OidcSettings } from './oidc-settings.ts';
import type { Provider } from './provider.ts';

export type SignInProvider = Pick<Provider, 'begin' | 'finish' | 'signOutUrl' | 'issuer'>;

export function lazyProvider(settings: OidcSettings, monotonicMs: () => MonotonicMs): SignInProvider {
  const loaded = import('./provider.ts').then((module) => new module.Provider(settings, monotonicMs));
  // A failure is reported to the people who try to sign in.
  loaded.catch(() => undefined);
  return {
    issuer: async () => (await loaded).issuer(),
    begin: async (...args) => (await loaded).begin(...args),
    finish: async (...args) => (await loaded).finish(...args),
    signOutUrl: async (...args) => (await loaded).signOutUrl(...args),
  };
}
