/** A node's settings for single sign-on with OpenID Connect. */
import { isTrustworthyUrl } from '../../auth/trustworthy-url.ts';
import { choice, nonEmpty, optional, value } from './setting.ts';
import { NotationError } from './units.ts';

function parseIssuer(text: string): string {
  if (!isTrustworthyUrl(text)) throw new NotationError('expected an https:// URL; http:// on this machine only');
  return text;
}

export const oidcTable = {
  'oidc-issuer': optional({
    placeholder: 'URL',
    parse: parseIssuer,
    doc: 'Issuer URL of the OpenID Connect provider for single sign-on (SSO) to the console.',
  }),
  'oidc-client-id': optional({ placeholder: 'ID', parse: nonEmpty, doc: 'Client ID registered with the SSO provider.' }),
  'oidc-client-secret': optional({
    placeholder: 'SECRET',
    parse: nonEmpty,
    secret: true,
    doc: 'Client secret registered with the SSO provider; none for a public client.',
  }),
  'oidc-client-auth': choice({
    words: ['client_secret_basic', 'client_secret_post'],
    fallback: 'client_secret_basic',
    doc: 'How the client secret is sent to the identity provider.',
  }),
  'oidc-scopes': value({
    placeholder: 'SCOPES',
    parse: nonEmpty,
    fallback: 'openid profile email',
    doc: 'Scopes that the provider is asked for, separated by spaces.',
  }),
  'oidc-groups-claim': value({
    placeholder: 'CLAIM',
    parse: nonEmpty,
    fallback: 'groups',
    doc: 'Claim that holds the groups of a user; rules refer to it as groups.',
  }),
  'oidc-label': value({
    placeholder: 'TEXT',
    parse: nonEmpty,
    fallback: 'Sign in with SSO',
    doc: 'Text of the button on the sign-in page.',
  }),
  'oidc-ca': optional({
    placeholder: 'FILE',
    parse: nonEmpty,
    doc: 'Certificate authority of the provider (PEM), if it is not one that the system trusts.',
  }),
} as const;
