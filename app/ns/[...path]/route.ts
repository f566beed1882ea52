import { legacyRedirectTarget } from '@/components/shell/paths.ts';

/** Redirects addresses of the console's first version to the current pages. */
export function GET(request: Request): Response {
  return new Response(null, { status: 308, headers: { location: legacyRedirectTarget(request.url.slice(request.url.indexOf('/', 8))) } });
}
