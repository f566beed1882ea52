/** The certificate authorities for requests that have no CA setting. */
import { type SecureContext, createSecureContext } from 'node:tls';
import { systemAuthorities } from '../../../lib/client/node/certificate-authorities.ts';

let cached: { readonly files: string; readonly context: SecureContext } | null = null;

/** Trusts the system's authorities besides the default store of Node.js, which cannot be listed with `--use-openssl-ca`. */
export function systemContext(): SecureContext {
  const files = `${process.env['SSL_CERT_FILE']} ${process.env['NODE_EXTRA_CA_CERTS']}`;
  if (cached?.files === files) return cached.context;
  // The option `ca` would replace the default store.
  const context = createSecureContext({ allowPartialTrustChain: true });
  for (const certificate of systemAuthorities()) (context.context as { addCACert(pem: string): void }).addCACert(certificate);
  cached = { files, context };
  return context;
}
