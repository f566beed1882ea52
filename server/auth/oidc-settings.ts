/** Settings of the OpenID Connect provider that people sign in with. */
export interface OidcSettings {
  readonly issuer: string;
  readonly clientId: string;
  /** Null for a public client. */
  readonly clientSecret: string | null;
  /** How the secret is sent to the token endpoint; `client_secret_basic` by default. */
  readonly clientAuth?: 'client_secret_basic' | 'client_secret_post' | undefined;
  readonly scopes: string;
  /** Name of the claim that access rules see as `groups`. */
  readonly groupsClaim: string;
  /** Label of the sign-in button. */
  readonly label: string;
  readonly caFile: string | null;
}
